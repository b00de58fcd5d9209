# Adapts deploy/nginx/nginx.conf, which is written for Compose, to the nginx of Debian.

# The addresses of the machines.
s|node-1:80|192.168.1.11:80|
s|node-2:80|192.168.1.12:80|
s|node-3:80|192.168.1.13:80|

# nginx has port 8090 of each machine, so the node takes attendance machines on 8091.
/^ *server /s|:8090|:8091|

s|listen 8080|listen 80|
s|listen 8443|listen 443|
s|/run/secrets/tls_cert|/etc/hadir/server.crt|
s|/run/secrets/tls_key|/etc/hadir/server.key|
s|^pid .*|pid /run/nginx.pid;\nuser www-data;|
s|/tmp/|/var/lib/nginx/|
s|/dev/stdout|/var/log/nginx/access.log|
s|/dev/stderr|/var/log/nginx/error.log|

# TLS to the nodes. Every certificate of hadir dev-cert has the name localhost.
/machines/!s|proxy_pass http:|proxy_pass https:|
/proxy_http_version/a\
    proxy_ssl_verify on;\
    proxy_ssl_trusted_certificate /etc/hadir/ca.crt;\
    proxy_ssl_name localhost;
