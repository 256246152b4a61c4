/** Generates docs/reference/system-file.md from the JSON Schema of system files. */

import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { systemFields } from '../../harness/config/system-fields.ts';
import { durationPattern } from '../../system-under-test/contract/duration.ts';
import { systemFileSchema } from '../../system-under-test/define/yaml/format.ts';
import { code, generatedPage, splitDescription, table } from './markdown.ts';

export interface Schema {
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly default?: unknown;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly pattern?: string;
  readonly anyOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema;
}

/** A mapping with fixed fields, and the paths at which a file can have it. */
interface Shape {
  readonly schema: Schema;
  readonly paths: string[];
}

/** The titles of shared shapes, by one of their paths. Any other shape has its first path as its title. */
const titles: Readonly<Record<string, string>> = {
  '': 'Top level',
  'status.request': 'Request',
  'operations.read': 'Operation step',
  answers: 'Response rule',
  'requests.NAME.answers': 'Application response rule',
  'races.NAME.concurrent': 'Race request',
  'members.add': 'Action step',
  bootstrap: 'Bootstrap step',
  afterStart: 'Start step',
};

const titleOf = ({ paths }: Shape): string => paths.map((path) => titles[path]).find(Boolean) ?? paths[0]!;

function linkTo(shape: Shape): string {
  const title = titleOf(shape);
  return `[${title}](#${title.toLowerCase().replaceAll('.', '').replaceAll(' ', '-')})`;
}

const shapeOf = ({ properties }: Schema, shapes: readonly Shape[]): Shape | undefined =>
  shapes.find(({ schema }) => isDeepStrictEqual(schema.properties, properties));

function collectShapes(schema: Schema, path: string, shapes: Shape[]): void {
  if (schema.properties !== undefined) {
    if (shapeOf(schema, shapes) === undefined) shapes.push({ schema, paths: [] });
    shapeOf(schema, shapes)!.paths.push(path);
    for (const [name, field] of Object.entries(schema.properties))
      collectShapes(field, path === '' ? name : `${path}.${name}`, shapes);
  }
  for (const alternative of schema.anyOf ?? []) collectShapes(alternative, path, shapes);
  if (schema.items) collectShapes(schema.items, path, shapes);
  if (schema.additionalProperties) collectShapes(schema.additionalProperties, `${path}.NAME`, shapes);
}

const literal = (value: unknown): string => code(typeof value === 'string' ? value : JSON.stringify(value));

function typeOf(schema: Schema, shapes: readonly Shape[]): string {
  if (schema.properties) return linkTo(shapeOf(schema, shapes)!);
  if (schema.const !== undefined) return literal(schema.const);
  if (schema.enum) return schema.enum.map(literal).join(', ');
  if (schema.items) return `list of ${typeOf(schema.items, shapes)}`;
  if (schema.additionalProperties) return `map of ${typeOf(schema.additionalProperties, shapes)}`;
  if (schema.pattern === durationPattern.source) return 'duration';
  // Only arbitrary JSON is recursive, so only it is a reference without a type.
  const types = schema.anyOf?.map((alternative) => typeOf(alternative, shapes)) ?? [schema.type ?? 'JSON'].flat();
  if (types.length === 2 && types[1] === `list of ${types[0]}`) return `${types[0]}, or a list`;
  return types.join(' or ').replace('string or number or boolean or null', 'scalar');
}

function rowsOf(shape: Shape, shapes: readonly Shape[]): string[][] {
  const { properties = {}, required = [] } = shape.schema;
  return Object.entries(properties).map(([name, field]) => {
    const { text, statedDefault } = splitDescription(`${code(name)} in ${titleOf(shape)}`, field.description);
    const fallback = field.default === undefined ? statedDefault : literal(field.default);
    return [code(name), typeOf(field, shapes), required.includes(name) ? '**required**' : fallback, text];
  });
}

const fieldNames = (shape: Shape): string[] => Object.keys(shape.schema.properties!);

const extendsShape = (shape: Shape, base: Shape): boolean =>
  shape !== base &&
  fieldNames(base).every((name) => isDeepStrictEqual(base.schema.properties![name], shape.schema.properties![name]));

function section(shape: Shape, shapes: readonly Shape[]): string {
  const base = shapes.find((other) => titleOf(other) === 'Request' && extendsShape(shape, other));
  const inherited = base === undefined ? [] : fieldNames(base).map(code);
  const rows = rowsOf(shape, shapes).filter(([name]) => !inherited.includes(name!));
  return [
    `## ${titleOf(shape)}`,
    ...(base === undefined ? [] : [`It has all fields of a ${linkTo(base)}, and these:`]),
    table(['field', 'type', 'default', 'description'], rows),
  ].join('\n\n');
}

export function fieldSections(schema: Schema): string[] {
  const shapes: Shape[] = [];
  collectShapes(schema, '', shapes);
  return shapes.map((shape) => section(shape, shapes));
}

export const systemFilePage = (): string =>
  generatedPage('System file', [
    'A system file is a YAML file that describes how to start and call your system. This page lists every field. [HTTP systems](../guide/http-systems.md) shows how to write one, and [System file rules](system-file-rules.md) explains how the fields work together.',
    [
      '- A *duration* has the unit `ms`, `s`, `m` or `h`, as in `10s`.',
      '- A *map* has keys that you choose, shown as `NAME` in headings.',
      '- A *scalar* is a string, a number, a boolean or null. In conditions and results, such as `when` and `ok`, the string is an [expression](system-file-rules.md#expressions). Commands and requests enclose expressions in `{{ }}`.',
    ].join('\n'),
    'For completion and validation in your editor, start the file with this line:',
    '```yaml\n# yaml-language-server: $schema=node_modules/faultline/system-under-test/plug-in/binding.schema.json\n```',
    ...fieldSections(z.toJSONSchema(systemFileSchema(systemFields), { io: 'input' }) as unknown as Schema),
  ]);
