x-node: &node
  build: .
  read_only: true
  restart: always
services:
  n1:
    <<: *node
    environment: { BUG: '${FAULTLINE_OPTION_BUG}' }
  n2:
    <<: *node
    command: [':4001', '$$HOME']
    expose: [4001]
    environment: { PRIMARY: 'n1:4000' }
