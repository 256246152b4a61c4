name: Bug report
description: A wrong verdict, a crash, or a misleading message
labels: [bug]
body:
  - type: textarea
    id: command
    attributes:
      label: Command and output
      description: For a run, include the line that begins with `repeat`.
      render: console
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: What you expected
      description: For a wrong verdict, say why the history is correct or incorrect.
    validations:
      required: true
  - type: textarea
    id: files
    attributes:
      label: Files
      description: Attach the history or the run's directory, and your system's YAML or config file. Leave out its .data directory, which is not redacted.
  - type: input
    id: versions
    attributes:
      label: Versions
      description: The output of `npx faultline --version` and `node --version`, and your operating system.
    validations:
      required: true
