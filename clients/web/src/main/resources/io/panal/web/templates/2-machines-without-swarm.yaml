name: 2-machines-without-swarm
title:
  en: 2 machines, no swarm yet
  es: 2 máquinas, aún sin swarm
machines:
  - name: node1
  - name: node2
