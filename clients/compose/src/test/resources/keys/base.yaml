services:
  base:
    environment:
      FROM_BASE: "1"
  # Used if `extends` names no service.
  web:
    environment:
      FROM_WEB: "1"
