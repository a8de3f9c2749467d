name: 3-managers-2-workers
title:
  en: 3 Managers and 2 Workers
  es: 3 managers y 2 workers
machines:
  - name: manager1
    role: manager
  - name: manager2
    role: manager
  - name: manager3
    role: manager
  - name: worker1
    role: worker
  - name: worker2
    role: worker
