# Adapts the files of deploy/nginx to the demo. The rules for probes and retries stay.

# The demo has no certificate. The main server speaks plain HTTP on port 8088, and the
# server that redirects to HTTPS answers only the health check of the container.
/^ *ssl_/d
s|listen 8080 default_server;|listen 127.0.0.1:8080;|
s|listen 8443 ssl http2 default_server;|listen 8088 default_server; include routes.conf;|

# A line for each request would push the URL and the accounts out of the terminal.
s|access_log /dev/stdout json;|access_log off;|
s|^error_log /dev/stderr warn;|error_log /dev/stderr crit;|

# These lines apply the variables of http.conf.
s|^http {|http { include http.conf;|
s|http://ready/|http://$rotation/|
s|if ($error_format = page)|if ($is_for_page)|
s|error_page 418 =502 @page;|error_page 418 = @outage;|

# All containers share one kernel, which accepts the connection of a probe at once or never.
s|proxy_connect_timeout 700ms;|proxy_connect_timeout 100ms;|
