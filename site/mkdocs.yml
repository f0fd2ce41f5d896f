# Used by site/build. hooks.py selects the pages, and takes the navigation from docs/README.md.
site_name: Murmuration
docs_dir: ../docs
site_dir: ../target/manual
use_directory_urls: false
hooks: [hooks.py]
extra_css: [assets/manual.css]

strict: true
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

theme:
  name: material
  font: false # the site loads nothing from other hosts
  features: [content.code.copy, navigation.footer]

markdown_extensions:
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}} # anchors as on GitHub
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format
