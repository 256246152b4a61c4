import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { Redactor } from '../../../harness/run/recording/redactor.ts';
import { redactYaml } from '../../../harness/run/violation/definitions.ts';

const redacted = (text: string) => redactYaml(text, new Redactor({}))!;

test('an exported system file loses its credentials and comments, and keeps its templates and expressions', () => {
  const file = (secret: string) => `
options: { password: { default: '${secret}' } }
start:
  command: [server, --password, '${secret}', '--api-key=${secret}', 'pg://me:${secret}@{{host}}/db', '--token={{secrets.run}}']
  environment: { ADMIN_SECRET: '${secret}' }
  files:
    a.conf: |
      port {{clientPort}}
      password ${secret}
      token {{secrets.run}}
headers: { authorization: 'Bearer ${secret}', x-auth: 'Bearer {{secrets.token}}' }
bootstrap: [{ body: { password: '${secret}' }, secrets: { token: body.token } }]
operations:
  renew:
    request: { body: { token: '{{token}}' } }
    answers: [{ ok: '{"token": body.token}' }]
`;
  const text = redacted(`# the password is hunter2x\n${file('hunter2x')}`);
  expect(text).not.toContain('hunter2x');
  expect(parse(text)).toEqual(parse(file('***')));
});

test('the operations of the example systems survive redaction', () => {
  const paths = globSync(['examples/*/*.yaml', 'system-under-test/plug-in/**/*.yaml']).filter((path) =>
    readFileSync(path, 'utf8').includes('\noperations:'),
  );
  expect(paths.length).toBeGreaterThan(10);
  for (const path of paths) {
    const text = readFileSync(path, 'utf8');
    expect(parse(redacted(text))?.operations, path).toEqual(parse(text)?.operations);
  }
});
