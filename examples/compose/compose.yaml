# Three nodes of raft-kv. faultline builds the image if it is missing, and so does `npx faultline docker build`.
x-node: &node
  image: faultline-node
  restart: unless-stopped
  ports: ['127.0.0.1::8000']
  # Lookups of a killed peer then fail at once, instead of going to the host's name servers.
  dns: 127.0.0.1
  environment:
    BUG: ${FAULTLINE_OPTION_BUG:-none}
  entrypoint:
    - sh
    - -c
    # The program's path in an image built from a clone, or else from the package.
    - |
      main=system-under-test/reference/raft-kv/main.ts
      [ -f $$main ] || main=dist/system-under-test-reference-raft-kv-main.js
      [ "$$BUG" = none ] || set -- "$$@" --bug="$$BUG"
      exec node $$main "$$@"
    - raft-kv
    - --cluster=compose
    - --members=n1,n2,n3
    - --peer=n1=n1:7000
    - --peer=n2=n2:7000
    - --peer=n3=n3:7000
    - --host=0.0.0.0
    - --peer-port=7000
    - --client-port=8000
    - --data=/data

services:
  n1: { <<: *node, command: [--id=n1], volumes: ['n1:/data'] }
  n2: { <<: *node, command: [--id=n2], volumes: ['n2:/data'] }
  n3: { <<: *node, command: [--id=n3], volumes: ['n3:/data'] }

volumes: { n1: {}, n2: {}, n3: {} }
