---
namespace: kar
name: net
version: 1.0.0
readme: README.md
authors:
  - The kar project
description: Installs kar, forms a cluster, and manages its network
# Galaxy requires the field. The domain .invalid is reserved for addresses that do not exist.
repository: https://unknown.invalid/kar
tags:
  - linux
  - networking
