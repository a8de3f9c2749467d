name: 5-machines-without-swarm
title:
  en: 5 machines, no swarm yet
  es: 5 máquinas, aún sin swarm
machines:
  - name: manager1
  - name: manager2
  - name: manager3
  - name: worker1
  - name: worker2
