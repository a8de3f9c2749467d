# Two images of Debian's packages. Build them on a manager; the other nodes get them from there.
#
#   docker build --target etcd -t etcd .
#   docker build --target patroni -t patroni .
FROM debian:12-slim AS etcd
RUN apt-get update && apt-get install -y --no-install-recommends etcd-server etcd-client && rm -r /var/lib/apt/lists
CMD ["etcd"]

FROM debian:12-slim AS patroni
ENV LANG=C.UTF-8
# The owner of the data must be the same in each build. Only ../shop needs gunicorn.
RUN groupadd -r -g 999 postgres && useradd -r -u 999 -g postgres -d /var/lib/postgresql -s /bin/bash postgres \
    && apt-get update && apt-get install -y --no-install-recommends patroni postgresql python3-etcd haproxy curl gunicorn \
    && rm -r /var/lib/apt/lists /var/lib/postgresql/* && ln -s /usr/lib/postgresql/*/bin/* /usr/local/bin/
