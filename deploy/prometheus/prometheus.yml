global:
  scrape_interval: 10s
  evaluation_interval: 10s

rule_files: [rules.yml]

scrape_configs:
  - job_name: hadir
    static_configs:
      - targets: ["node-1:8080", "node-2:8080", "node-3:8080"]
    # From outside the networks of --metrics-allow, send an API token (docs/integrate/api.md):
    #
    # authorization:
    #   credentials_file: /etc/prometheus/hadir.token

# Set the receiver of alerts here:
#
# alerting:
#   alertmanagers:
#     - static_configs:
#         - targets: ["alertmanager:9093"]
