/** The schemas of the fields that system files and TypeScript definitions share. */

import { z } from 'zod';
import { durationPattern, expectedDuration, parseDurationMs } from '../contract/duration.ts';
import { methods, requestMethods } from '../contract/http.ts';
import { optInFaults } from '../contract/known-limit.ts';
import { parseMemoryMs } from '../contract/request-ids.ts';
import { serviceKinds } from '../contract/service.ts';
import { allowableDoubts, readGuarantees, writeGuarantees } from '../contract/system.ts';
import { defaultWatchWithinMs, maxWatchWithinMs } from '../contract/watch.ts';
import { composeSchema, sshSchema } from './existing-cluster.ts';
import { fields } from './source.ts';

/** A JSONata expression. Numbers, true, false and null are literals. */
export const expression = z.union([z.string(), z.number(), z.boolean(), z.null()]);
/** Text in which every `{{JSONata}}` is replaced by its value. */
export const template = z.string();
export const templates = z.record(z.string(), template);

/** `parseDurationMs` converts it. */
export const duration = z.string(expectedDuration).regex(durationPattern, expectedDuration);

export const requestFields = {
  method: z.enum(requestMethods).default('GET').describe('HTTP method'),
  path: template.regex(/^\//, 'a path must start with /').describe('path of the URL, including the query'),
  headers: templates.optional().describe('HTTP headers'),
  body: z
    .json()
    .optional()
    .describe('request body, sent as JSON; a value that is a single {{expression}} keeps its type'),
  text: template.optional().describe('instead of body: text that is sent unchanged'),
};

export const request = fields(requestFields).refine(
  ({ body, text }) => body === undefined || text === undefined,
  'expected either body or text, not both',
);

export const nodeCommand = z
  .array(template)
  .min(1)
  .describe('program and arguments of one node; an expression may return a list of arguments, or none');

export const fileName = /^(?!tls\/)\w[\w.-]*(\/\w[\w.-]*)*$/;
export const expectedFileName =
  'expected a relative path that is not under tls/, as in server.conf or conf/server.json';

export const fileContents = z.record(
  z.string(),
  z.union([template, z.record(z.string(), z.json())], 'expected text or a mapping'),
);

export const files = fileContents
  .superRefine((given, context) => {
    for (const name of Object.keys(given).filter((one) => !fileName.test(one)))
      context.addIssue({ code: 'custom', path: [name], message: expectedFileName });
  })
  .optional()
  .describe('configuration files in {{configDirectory}}, by name, with templates; a mapping is written as JSON');

export const user = z
  .string()
  .optional()
  .describe('operating-system user of local processes, if faultline runs as root');

export const install = z.string().optional().describe('shell command that installs the program in a Debian container');

const mockRoute = fields({
  method: z.enum(methods).default('GET').describe('HTTP method'),
  path: z
    .string()
    .regex(/^\/[^?#{}*]*$/, 'expected a path without a query or a template, as in /charges or /charges/:id')
    .describe('path of the route; a segment such as :id matches any value, which templates use as params.id'),
  status: z.int().min(200).max(599).default(200).describe('HTTP status of the response'),
  body: z.json().optional().describe('the response; templates can use call, params, query, headers and body'),
  idempotencyKey: z
    .string()
    .regex(/^[\w-]+$/, 'expected the name of a header, such as Idempotency-Key')
    .optional()
    .describe('name of a header; a request that repeats its value gets the first response and is not a new call'),
  delay: duration.optional().describe('time between recording a call and responding'),
  webhook: fields({
    to: z.string().describe('the role that receives it'),
    method: z.enum(methods).default('POST').describe('HTTP method'),
    path: template.regex(/^\//, 'a path must start with /').describe('path of the URL, including the query'),
    headers: templates.optional().describe('HTTP headers'),
    body: z.json().optional().describe('request body, sent as JSON; templates can also use response'),
  })
    .optional()
    .describe('a request that the mock sends after each call, and retries until it gets a 2xx'),
});

export type MockRoute = z.output<typeof mockRoute>;

const hostName = z
  .string()
  .regex(
    /^([a-z0-9_-]+\.)*(?!localhost$)[a-z][a-z0-9_-]*$/,
    'expected an outside host name in lowercase, without a scheme, port or wildcard, such as api.example.test',
  );

export const statusFields = {
  request: request.describe('the status request, sent to each node'),
  ready: expression.default('status = 200').describe('whether the node serves clients'),
  leads: expression.optional().describe('whether the node considers itself the leader; its name is node'),
  term: expression
    .optional()
    .describe('a number that increases with every new leader; two leaders of one term are a violation'),
  group: expression
    .optional()
    .describe("the node's replication group, such as its shard; terms, indexes and digests are compared within it"),
  applied: expression
    .optional()
    .describe('the index of the last log entry that the node has applied; after the faults, every node must catch up'),
  digest: expression
    .optional()
    .describe('a hash of the state at exactly that index; equal indexes with different digests are a violation'),
};

export type StatusTemplate = z.output<z.ZodObject<typeof statusFields>>;

export const digestNeedsApplied = [
  ({ digest, applied }: StatusTemplate): boolean => digest === undefined || applied !== undefined,
  'digest needs applied',
] as const;

export const roleFields = {
  command: nodeCommand.optional(),
  service: z
    .enum(serviceKinds, `expected one of ${serviceKinds.join(', ')} (mysql also runs MariaDB)`)
    .optional()
    .describe('instead of command: a disposable database, which other roles reach at {{urls.ROLE}}'),
  config: z
    .record(z.string(), z.union([template, z.number(), z.boolean()]))
    .optional()
    .describe("with service: the server's settings"),
  url: template
    .optional()
    .describe('with service: an existing server, in which faultline creates and drops a database'),
  database: z
    .string()
    .regex(/^\w[\w-]{0,62}$/, 'expected up to 63 letters, digits, underscores and hyphens, as in shop_test')
    .optional()
    .describe('with service postgres or mysql: the name of the database; default: faultline'),
  image: z.string().min(1).optional().describe('with service: runs the server in a container of this image'),
  queues: z
    .union([z.array(z.string().min(1)), z.literal(false)], 'expected a list of tables or Redis lists, or false')
    .optional()
    .describe('with service, for races: tables or Redis lists that are job queues; false excludes all jobs from races'),
  environment: templates.optional().describe('environment variables of the node'),
  files,
  count: z.int().min(1).optional().describe('number of nodes, named after the role, as in app1 and app2; default: 1'),
  dependsOn: z
    .array(z.string())
    .optional()
    .describe(
      'roles that these nodes connect to, at {{urls.ROLE}} or {{addresses.ROLE[0]}}; they start first and must be ready',
    ),
  mock: z
    .record(z.string(), mockRoute)
    .optional()
    .describe('instead of command: the routes of a mock of an outside HTTP API, by name'),
  hosts: z
    .array(hostName)
    .min(1)
    .optional()
    .describe('with mock, in a simulation only: outside host names whose HTTP and HTTPS requests go to the mock'),
  once: z
    .boolean()
    .optional()
    .describe('the command runs to completion before the roles that depend on it start, as a migration does'),
  ports: z
    .literal([0, 1, 2])
    .optional()
    .describe('number of ports: 0 for workers, 2 for a separate peerPort; default: 1'),
  fixedPort: z
    .int()
    .min(1)
    .max(65_535)
    .optional()
    .describe('the port that the program always listens on; each local process gets its own instead (Linux)'),
  peers: z.boolean().optional().describe('these nodes connect to each other, so those links get faults too'),
  user,
  address: template
    .optional()
    .describe('instead of command: host:port of a service that is already running; it can use options and secrets'),
  ready: fields({
    request: request.describe('the readiness request, without the top-level headers; it uses HTTPS if the clients do'),
    when: expression.default('status = 200').describe('condition on status, headers and body'),
  })
    .optional()
    .describe('whether a node is ready; default: its port accepts connections'),
  status: fields(statusFields)
    .refine(...digestNeedsApplied)
    .optional()
    .describe('for a role that clients do not use: its leader and replicas; sent like the request of ready'),
};

const flag = (description: string) => z.boolean().optional().describe(description);

const watchGuarantees = z.strictObject({
  order: z
    .enum(['total', 'per-key'])
    .optional()
    .describe('whether all events arrive in the order of their positions, or only those of one key; default: total'),
  duplicates: flag('whether a subscription may deliver an event again; default: false'),
  latestOnly: flag('whether a change may be skipped if a later change of its key is delivered; default: false'),
  atomic: flag('whether the events of one batch arrive in one message; default: true'),
  resumable: flag('whether a subscription can start after a given position; default: true'),
  withinMs: z
    .number()
    .positive()
    .max(maxWatchWithinMs)
    .optional()
    .describe(`how soon a write reaches every watcher once all faults are healed; default: ${defaultWatchWithinMs}`),
});

const regularExpression = z.string().superRefine((pattern, context) => {
  try {
    if (new RegExp(pattern).test('')) context.addIssue('this pattern matches an empty line; expected some text in it');
  } catch (error) {
    context.addIssue(`${(error as Error).message}; to match a character such as ( or [, put a backslash before it`);
  }
});

const needs = z.union(
  [z.enum(['majority', 'all', 'any', 'leader']), z.array(z.string()).min(1)],
  'expected majority, all, any, leader, or a list of nodes or roles',
);

const expectedMemory = 'expected how long the system remembers an id: a duration such as 10m or 24h, or forever';

export const commonFields = {
  reads: z
    .enum(readGuarantees, `expected one of ${readGuarantees.join(', ')}`)
    .optional()
    .describe('what reads outside of transactions guarantee; default: linearizable'),
  writes: z
    .enum(writeGuarantees, `expected one of ${writeGuarantees.join(', ')}`)
    .optional()
    .describe(
      'whether concurrent writes of a key are ordered, conflict until one wins, or are all kept; the last two imply eventual reads; default: linearizable',
    ),
  progress: fields({
    within: duration
      .optional()
      .describe('how soon healthy nodes must serve and a healed node must catch up, such as 10s; default: no bound'),
    needs: needs
      .optional()
      .describe(
        'the nodes that must be healthy and connected: majority, all, any, leader, or a list of nodes or roles; default: majority, or all for roles without a leader',
      ),
  })
    .optional()
    .describe('when the system must be available'),
  logErrors: z
    .array(regularExpression)
    .optional()
    .describe(
      "regular expressions; a line of a node's stdout or stderr that matches one is a violation. Without this field, the usual panic lines make a run suspect",
    ),
  logEvents: z
    .record(z.string(), regularExpression)
    .optional()
    .describe('regular expressions by name, such as installed snapshots; a campaign counts the matching log lines'),
  allowDoubts: z
    .array(z.enum(allowableDoubts, `expected one of ${allowableDoubts.join(', ')}`))
    .optional()
    .describe('kinds of doubt that are normal for this system, and do not keep a run from passing'),
  excludeFaults: z
    .array(z.string())
    .optional()
    .describe('faults that the system does not claim to survive, such as power; they are injected only by name'),
  includeFaults: z
    .array(z.enum(optInFaults))
    .optional()
    .describe(
      'damage to files that the system claims to survive, such as disk:flip; the default campaign then injects it',
    ),
  guard: z
    .boolean()
    .optional()
    .describe('false gives local processes your own files, and every server that you can reach; default: true'),
  allowServers: z
    .array(
      z
        .string()
        .regex(
          /^([/@].+|([\w.-]+|\*|\[[\da-fA-F:]+\]):\d{1,5})$/,
          'expected host:port, or the absolute path of a Unix socket',
        ),
    )
    .optional()
    .describe(
      'servers outside the run that local processes may reach, and whose data they may change: host:port, *:port, or the path of a Unix socket',
    ),
  allowWrites: z
    .array(z.string().min(1))
    .optional()
    .describe('files and directories whose changes stay after a run on local processes, such as a build cache'),
  requestTimeout: duration
    .optional()
    .describe('how long a client waits for a response, such as 5s; default: set by the workload'),
  silence: duration
    .optional()
    .describe('in races, how long work without a hook must send no statement to count as ended; default: 1500ms'),
  jobs: fields({
    effects: z
      .enum(['at-least-once', 'at-most-once', 'exactly-once'])
      .optional()
      .describe('how often the effect of an accepted job is committed; default: at-least-once'),
    mayRerun: z.boolean().optional().describe('whether a job may be executed again; default: true'),
    mayOverlap: z.boolean().optional().describe('whether two executions of one job may overlap; default: true'),
    within: duration
      .optional()
      .describe('how soon every accepted job finishes once the faults have ended, such as 10s; default: no deadline'),
  })
    .optional()
    .describe('for the job-queue workload: what the queue guarantees'),
  leases: fields({
    min: duration.optional().describe('the shortest lease that the service grants, such as 15s; default: any'),
    max: duration
      .optional()
      .describe('the longest lease that it grants; default: any, and a long lease that ends early is suspect'),
    session: flag("a lock lasts as long as its client's session, instead of ttlMs; default: false"),
    quietRelease: flag('a release succeeds even if the lease had ended, and then does nothing; default: false'),
    startsAt: z
      .enum(['grant', 'request'], 'expected grant or request')
      .optional()
      .describe('when a lease starts: at its grant, or at the request, before any wait; default: unknown'),
    checksToken: flag(
      "renewals and releases with the token of the same owner's earlier grant have no effect; default: true if a system file uses token in both",
    ),
  })
    .refine(({ min, max }) => !(Number(parseDurationMs(min)) > Number(parseDurationMs(max))), 'min must not exceed max')
    .optional()
    .describe('for the lock workloads: the leases that the service grants'),
  listings: fields({
    order: z
      .enum(['ascending', 'descending', 'any'], 'expected ascending, descending or any')
      .optional()
      .describe('the order of the keys within a scan; default: ascending'),
    snapshot: z
      .enum(['none', 'page', 'scan'], 'expected none, page or scan')
      .optional()
      .describe('whether each page, or a whole scan, shows the keys as they were at one moment; default: none'),
    duplicates: flag('with the order any: a scan may return a key more than once; default: false'),
  })
    .refine(({ order, duplicates }) => !duplicates || order === 'any', 'duplicates needs the order any')
    .optional()
    .describe('for the listing workload: what scans guarantee'),
  requestIds: fields({
    operations: z
      .array(z.string())
      .optional()
      .describe('the operations that get the argument requestId, a UUID, and pass it to the system'),
    rememberedFor: z
      .string(expectedMemory)
      .refine((given) => parseMemoryMs(given) !== undefined, expectedMemory)
      .describe('how long the system remembers an id or an idempotency key, such as 10m or 24h, or forever'),
  })
    .optional()
    .describe('requests that the system executes only once; clients retry them, and send some again much later'),
  watch: watchGuarantees.optional().describe('for the watch workload: what the change feed guarantees'),
  clientsUse: z
    .string()
    .optional()
    .describe('with roles: the role that receives the requests of status, setup and the operations'),
  install: install.describe('with roles: shell command that installs their programs in a Debian container'),
  compose: composeSchema.optional(),
  ssh: sshSchema.optional(),
};

export type Expression = z.output<typeof expression>;
export type RequestTemplate = z.output<typeof request>;
