import { expect, test } from 'vitest';
import { z } from 'zod';
import { fields } from '../../../../system-under-test/define/source.ts';
import { FileError, LocatedYaml, maxYamlLength } from '../../../../system-under-test/define/yaml/located-yaml.ts';

const parse = (source: string): LocatedYaml => LocatedYaml.parse(source, 'f.yaml');
const nested = (levels: number): string => '['.repeat(levels) + ']'.repeat(levels);
const doubling = Array.from({ length: 40 }, (_, i) => `k${i + 1}: &k${i + 1} [*k${i}, *k${i}]`).join('\n');

test.each([
  ['exponential aliases', `k0: &k0 x\n${doubling}`, /^f\.yaml: .*1000 copies.*YAML alias limit/],
  ['a circular alias', 'a: &self\n  b: *self', /^f\.yaml:2:6: the alias \*self refers to a value that contains it/],
  ['an undefined alias', 'files: *.log', /^f\.yaml:1:8: the alias \*\.log has no anchor/],
  ['a merge of a scalar', 'a: &n 1\nb: { <<: *n }', /^f\.yaml: not YAML: /],
  ['two documents', 'a: 1\n---\na: 2', /^f\.yaml:2:1: expected one YAML document/],
  ['501 levels', nested(501), /^f\.yaml:1:501: .*YAML nesting limit/],
  ['more levels than the stack holds', nested(10_000), /YAML nesting limit/],
  ['deep block lists', `${'- '.repeat(10_000)}x\n- y`, /YAML nesting limit/],
  ['a huge file', '#'.repeat(maxYamlLength + 1), /YAML size limit/],
])('refuses %s', (_, source, message) => {
  expect(() => parse(source)).toThrow(FileError);
  expect(() => parse(source)).toThrow(message);
});

test('accepts input at the limits, and one document with markers', () => {
  expect(JSON.stringify(parse(nested(500)).content)).toBe(nested(500));
  expect(parse(`[&a x${', *a'.repeat(999)}]`).content).toHaveLength(1000);
  expect(parse('---\na: 1\n...\n').content).toEqual({ a: 1 });
});

test('a missing field is reported as missing', () => {
  expect(() => parse('name: x').as(fields({ name: z.string(), summary: z.string() }))).toThrow(
    "f.yaml:1:1: field 'summary': this required field is missing; expected text",
  );
});
