# Scrapes the management ports of three nodes. For nodes with TLS, see prometheus-tls.yml.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # Use one job per cluster. MurmurationNodeDown expects its name to begin with murmuration.
  - job_name: murmuration
    static_configs:
      - targets: ["n1.example.com:7626", "n2.example.com:7626", "n3.example.com:7626"]
