import { expect, test } from 'vitest';
import { type OperationName, operationForms } from '../../../../system-under-test/define/operation-forms.ts';
import { startingFile } from '../../../../system-under-test/define/yaml/starting-file.ts';
import { bound } from '../../plug-in/bound.ts';

test('a starter file is valid for any operations', () => {
  const operations = Object.keys(operationForms) as OperationName[];
  const system = bound(startingFile({ name: 'mine', command: ['./it', '--port={{clientPort}}'], operations }));
  expect(Object.keys(system.operations)).toEqual(operations);
});

test('the optional fields of a starter file are valid once they are uncommented', () => {
  const text = startingFile({ name: 'mine', command: ['./it'], operations: ['read'] });
  const system = bound(text.replaceAll(/^( *)# ([a-z]\w+: )/gm, '$1$2'));
  expect(system).toMatchObject({
    processes: { direct: true, maxNodes: 1 },
    generatedTls: { forClients: true },
    health: { progress: { isDeclared: true } },
    logPatterns: { errors: ['panic: '] },
    bootstrap: expect.any(Function),
    afterStart: expect.any(Function),
    repair: expect.any(Function),
  });
});
