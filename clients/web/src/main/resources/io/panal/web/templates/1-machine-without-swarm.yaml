name: 1-machine-without-swarm
title:
  en: 1 machine
  es: 1 máquina
machines:
  - name: node1
