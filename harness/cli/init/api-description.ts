/** Reads the operations of an OpenAPI 3 or Swagger 2 description. */
import { UsageError } from '../../support/errors.ts';
import { list, mapping, type Project, string } from './project.ts';

export type Node = Readonly<Record<string, unknown>>;

export interface ApiOperation {
  readonly id: string | undefined;
  readonly method: string;
  /** Includes the base path, and has `{parameters}`. */
  readonly path: string;
  readonly parameters: readonly Node[];
  /** `other` is a media type that a system file cannot send. */
  readonly body: { readonly field: 'body' | 'form' | 'other'; readonly schema: unknown } | undefined;
  /** The schema of a successful response. */
  readonly response: unknown;
  readonly needsAuthentication: boolean;
}

const methods = ['post', 'put', 'patch', 'delete', 'get'];

export class ApiDescription {
  /** References to other files, or to nothing. */
  readonly unresolved = new Set<string>();
  readonly #root: Node;

  /** @throws UsageError */
  constructor(project: Project, file: string) {
    this.#root = mapping(project.data(file));
    if ((this.#root.openapi ?? this.#root.swagger) === undefined)
      throw new UsageError(`${file}: expected an OpenAPI description, found no field 'openapi' or 'swagger'`);
  }

  /** Follows `$ref`. */
  resolve(value: unknown, depth = 0): Node {
    const { $ref, ...rest } = mapping(value);
    if (typeof $ref !== 'string') return rest;
    const steps = $ref.replaceAll('%7B', '{').replaceAll('%7D', '}').split('/');
    const target = steps.reduce<unknown>(
      (node, step) => mapping(node)[step.replaceAll('~1', '/').replaceAll('~0', '~')],
      { '#': this.#root },
    );
    if (target !== undefined && depth < 10) return { ...this.resolve(target, depth + 1), ...rest };
    this.unresolved.add($ref);
    return rest;
  }

  /** Merges `allOf`, and takes the first alternative of `oneOf` and `anyOf`. */
  schema(value: unknown, depth = 0): Node {
    const own = this.resolve(value);
    const alternative = list(own.oneOf ?? own.anyOf).filter((one) => mapping(one).type !== 'null')[0];
    const parts = depth > 4 ? [] : [...list(own.allOf), ...(alternative ? [alternative] : [])];
    const all = [...parts.map((part) => this.schema(part, depth + 1)), own];
    return {
      ...Object.assign({}, ...all),
      properties: Object.assign({}, ...all.map(({ properties }) => mapping(properties))),
      required: all.flatMap(({ required }) => list(required)),
    };
  }

  operations(): ApiOperation[] {
    const base = this.#basePath();
    return Object.entries(mapping(this.#root.paths)).flatMap(([path, value]) => {
      const item = this.resolve(value);
      const present = path.startsWith('/') ? methods.filter((method) => item[method] !== undefined) : [];
      return present.map((method) => this.#operation(method, base + path, mapping(item[method]), item));
    });
  }

  #operation(method: string, path: string, operation: Node, item: Node): ApiOperation {
    const parameters = [...list(operation.parameters), ...list(item.parameters)].map((one) => this.resolve(one));
    const success = Object.entries(mapping(operation.responses)).find(([status]) => status.startsWith('2'));
    const response = this.resolve(success?.[1]);
    const security = list(operation.security ?? this.#root.security);
    return {
      ...{ id: string(operation.operationId), method: method.toUpperCase(), path, parameters },
      body: this.#body(operation, parameters),
      response: response.schema ?? schemaFor(response, /json/),
      needsAuthentication: security.length > 0 && security.every((one) => Object.keys(mapping(one)).length > 0),
    };
  }

  #body(operation: Node, parameters: readonly Node[]): ApiOperation['body'] {
    const body = this.resolve(operation.requestBody);
    const json = schemaFor(body, /json|^\*/) ?? parameters.find((one) => one.in === 'body')?.schema;
    if (json !== undefined) return { field: 'body', schema: json };
    const fields = parameters.filter((one) => one.in === 'formData');
    const properties = Object.fromEntries(fields.map((one) => [one.name, one]));
    const form = schemaFor(body, /urlencoded/) ?? (fields.length > 0 ? { properties } : undefined);
    if (form !== undefined && !fields.some(({ type }) => type === 'file')) return { field: 'form', schema: form };
    return (form ?? body.content) === undefined ? undefined : { field: 'other', schema: undefined };
  }

  /** The host is dropped: requests go to the nodes. */
  #basePath(): string {
    const server = mapping(list(this.#root.servers)[0]);
    return (string(server.url) ?? string(this.#root.basePath) ?? '')
      .replaceAll(/\{([^}]*)\}/g, (_, name: string) => String(mapping(mapping(server.variables)[name]).default ?? ''))
      .replace(/^([^/]*\/\/)?[^/]*/, '')
      .replace(/\/$/, '');
  }
}

function schemaFor({ content }: Node, mediaType: RegExp): unknown {
  const found = Object.entries(mapping(content)).find(([type]) => mediaType.test(type));
  return found && (mapping(found[1]).schema ?? {});
}
