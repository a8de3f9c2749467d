name: 1-manager-1-worker
title:
  en: 1 Manager and 1 Worker
  es: 1 manager y 1 worker
machines:
  - name: manager1
    role: manager
  - name: worker1
    role: worker
