name: 1-manager
title:
  en: 1 Manager
  es: 1 manager
machines:
  - name: manager1
    role: manager
