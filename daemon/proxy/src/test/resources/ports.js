// Responds with the port and the path of each request. Port 9000 speaks TLS, with the key and certificate in PEM.
const respond = (request, response) => response.end(`${request.socket.localPort} ${request.url}`);
for (let port = 9001; port <= 9009; port++) require("http").createServer(respond).listen(port);
require("http2").createSecureServer({ key: process.env.PEM, cert: process.env.PEM, allowHTTP1: true }, respond).listen(9000);
