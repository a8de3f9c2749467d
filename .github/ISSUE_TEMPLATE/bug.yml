name: Bug report
description: Panal does not do what its manual says. For a security hole, follow SECURITY.md instead.
body:
  - type: textarea
    id: report
    attributes:
      label: What happened?
      description: The commands and the compose file, without secrets; what you expected; and what you saw.
    validations:
      required: true
  - type: textarea
    id: selftest
    attributes:
      label: Output of sudo panal selftest
      description: Run it on the affected server. It is safe beside running services, and names your release, kernel and file system.
      render: text
    validations:
      required: true
  - type: textarea
    id: doctor
    attributes:
      label: Output of sudo panal doctor, and the lines of journalctl -u panal around the fault
      description: Both can contain host names and addresses.
      render: text
