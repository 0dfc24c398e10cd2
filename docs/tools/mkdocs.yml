# stage.py adds the navigation, from docs/README.md.
site_name: Parlor
docs_dir: pages
use_directory_urls: false
theme:
  name: material
  font: false
  features: [content.code.copy, navigation.footer, search.highlight]
markdown_extensions:
  - pymdownx.superfences
  - toc: { permalink: true }
not_in_nav: |
  /*
  !/docs
validation:
  omitted_files: warn
  unrecognized_links: warn
  anchors: warn
