/** The schemas of `headers` and `setup`, and their parts that other fields with HTTP requests share. */
import { z } from 'zod';
import { requestFields, template, templates } from '../common-fields.ts';
import { fields } from '../source.ts';

export const name = z
  .string()
  .regex(/^[a-zA-Z][\w-]*$/, 'a name must start with a letter and contain only letters, digits, - and _');

export const client = template.optional().describe('the name of a client with its own cookies, such as alice');

export const httpFields = {
  ...requestFields,
  form: z
    .record(z.string(), z.union([template, z.number(), z.boolean()]))
    .optional()
    .describe('sent as a URL-encoded form, instead of a body'),
  client,
};

export const variables = z
  .record(name, z.json())
  .optional()
  .describe('values that the other fields can use by name, as in seat: "{{$randomInt(1, 50)}}"');

export const given = (object: object, names: readonly string[]): number =>
  names.filter((field) => (object as Readonly<Record<string, unknown>>)[field] !== undefined).length;

export const hasOneBody = (request: object): boolean => given(request, ['body', 'text', 'form']) <= 1;
export const oneBody = 'expected either body or text or form, not several';

const setupRequestFields = {
  name: name.optional().describe('a name by which later requests can use the response, as in {{NAME.body.id}}'),
  ...httpFields,
  variables,
  status: z.int().min(400).max(599).optional().describe('an error status that does not end the run'),
};
const setupRequest = fields(setupRequestFields).refine(hasOneBody, oneBody);

export const encoding = z.literal('latin1').optional().describe('each character of text is one byte, as for an upload');
export const encodedSetupRequest = fields({ ...setupRequestFields, encoding }).refine(hasOneBody, oneBody);

export const setupFields = {
  headers: templates.default({}).describe('HTTP headers that are sent with every request'),
  setup: z
    .array(setupRequest)
    .default([])
    .describe(
      'requests that are sent once to the leader, in order, before clients start; status 409 means that it was done already',
    ),
};

export type ValidSetup = z.output<z.ZodObject<typeof setupFields>> & {
  /** The definition has one of `SystemFields.loadFields`. */
  readonly hasLoad?: boolean;
};
export type TemplatedRequest = Omit<z.output<typeof encodedSetupRequest>, 'name' | 'status'>;

/** The redirects of an application are results, such as that of a login, so they are never followed. */
export const isApplication = ({ hasLoad = false, setup }: ValidSetup): boolean =>
  hasLoad || setup.some(({ client }) => client !== undefined);
