name: 5-managers
title:
  en: 5 Managers and no workers
  es: 5 managers y ningún worker
machines:
  - name: manager1
    role: manager
  - name: manager2
    role: manager
  - name: manager3
    role: manager
  - name: manager4
    role: manager
  - name: manager5
    role: manager
