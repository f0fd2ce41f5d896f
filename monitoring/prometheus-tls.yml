# Scrapes nodes that have TLS on. Give Prometheus a certificate from the nodes' read-only CA (--read-only-ca).
# For a read-only token instead, remove cert_file and key_file, and add this to the job:
#   authorization: {credentials_file: /etc/prometheus/murmuration/token}
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # Use one job per cluster. MurmurationNodeDown expects its name to begin with murmuration.
  - job_name: murmuration
    scheme: https
    tls_config:
      ca_file: /etc/prometheus/murmuration/ca.crt
      cert_file: /etc/prometheus/murmuration/tls.crt
      key_file: /etc/prometheus/murmuration/tls.key
    static_configs:
      # Each host must be a subject alternative name of that node's certificate.
      - targets: ["n1.example.com:7626", "n2.example.com:7626", "n3.example.com:7626"]
