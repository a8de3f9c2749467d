# The same routes as TraefikComparisonTest gives to HAProxy.
http:
  routers:
    open: {rule: 'Host(`a.test`)', service: echo, tls: {}}
    guarded: {rule: 'Host(`a.test`) && PathPrefix(`/guarded`)', service: echo, middlewares: [auth], tls: {}}
  middlewares:
    auth:
      forwardAuth: {address: 'http://127.0.0.1:8080/auth', authResponseHeaders: [Authorization]}
  services:
    echo:
      loadBalancer: {servers: [{url: 'http://127.0.0.1:8080'}]}
