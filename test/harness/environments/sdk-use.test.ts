import { expect, test } from 'vitest';
import { unreadAssertionsOf } from '../../../harness/environments/cluster/assertions/sdk-use.ts';
import { writeProject } from '../../support/project.ts';

test.each([
  ['package.json', '{ "dependencies": { "antithesis-sdk": "1" } }', true],
  ['requirements.txt', 'flask\nantithesis==0.1\n', true],
  ['Cargo.toml', '[dependencies]\nantithesis_sdk = "0.2"', true],
  ['pom.xml', '<groupId>com.antithesis</groupId>', true],
  ['api/go.mod', 'require github.com/antithesishq/antithesis-sdk-go v0.4.3', true],
  ['go.mod', 'require github.com/antithesishq/antithesis-sdk-go v0.4.3 // indirect', false],
  ['package.json', '{ "description": "the antithesis of a cache" }', false],
])('%s with %j', (name, text, isUsed) => {
  const folder = writeProject({ [name]: text });
  expect(unreadAssertionsOf({ compose: { folder } })).toEqual(isUsed ? expect.stringContaining(name) : undefined);
});
