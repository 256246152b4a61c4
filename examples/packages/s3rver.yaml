# Each register is one object of s3rver, a local stand-in for Amazon S3. S3 replaces an object atomically.
name: s3rver
summary: s3rver 3.7.1, with one object for each register

start:
  npm: 's3rver@3.7.1'
  command:
    - node
    - '{{package}}/bin/s3rver.js'
    - --silent
    - --address={{host}}
    - --port={{clientPort}}
    - --directory={{directory}}
    - --configure-bucket
    - registers

operations:
  write:
    # 4 is stored as 1000004, and 3 as 10000031000003, so that one object does not always cover the other.
    request:
      method: PUT
      path: '/registers/{{key}}'
      text: '{{(1e6 + value) & (value % 2 = 1 ? 1e6 + value)}}'
    answers:
      - { when: status = 200, ok: true }
  read:
    request: { path: '/registers/{{key}}' }
    answers:
      - { when: status = 404, ok: null }
      - { when: 'status = 200 and (body < 1e7 or $floor(body / 1e7) = body % 1e7)', ok: body % 1e6 }
      # A torn object, whose halves differ.
      - { when: status = 200 and body > 1e7, ok: body }
