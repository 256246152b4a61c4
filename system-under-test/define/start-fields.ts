/** The schemas of `start` and `tls`, which YAML and TypeScript share. */

import { z } from 'zod';
import { maxClusterSize } from '../contract/nodes.ts';
import {
  duration,
  expectedFileName,
  fileContents,
  fileName,
  files,
  install,
  nodeCommand,
  template,
  templates,
  user,
} from './common-fields.ts';
import { containerDirectory, containerPath } from './container-paths.ts';
import { fields } from './source.ts';

export const readyWithin = duration
  .optional()
  .describe('how long a cluster may take to start, and to recover from faults, such as 90s; default: 15s');

export const portNames = z
  .array(
    z
      .string()
      .regex(
        /^[a-z][a-zA-Z0-9]*$/,
        'a port name must start with a lower-case letter and contain only letters and digits, as in raft',
      ),
  )
  .refine((names) => new Set(names).size === names.length, 'port names must be unique');

const port = z.int().min(1).max(65_535).optional();

export const sizes = z
  .array(z.int().min(1).max(maxClusterSize))
  .min(1)
  .optional()
  .describe('replaces nodes: the numbers of nodes with which the system works, such as [3, 5]; no run has another');

const startFields = fields({
  command: nodeCommand.optional().describe(`${nodeCommand.description}; with an image, it replaces the image's CMD`),
  image: template.min(1).optional().describe('the container image that has the program, such as name:1.2.3'),
  build: template.min(1).optional().describe('instead of image: a directory with a Dockerfile, relative to this file'),
  entrypoint: nodeCommand.optional().describe('with an image: replaces its ENTRYPOINT and CMD'),
  directory: containerDirectory.optional().describe('with an image: where it keeps its data; default: /data'),
  clientPort: port.describe(
    'the port on which every node serves clients, each at its own {{host}}; default: any free one, or 8000 in an image',
  ),
  peerPort: port.describe('likewise for its peers; default, if a template uses it: any free one, or 7000 in an image'),
  environment: templates.default({}).describe('environment variables of the node'),
  files: fileContents.optional().describe(`${files.description}; with an image, a name may be an absolute path`),
  nodes: z
    .int()
    .min(1)
    .optional()
    .describe(
      'max number of nodes, regardless of --nodes; 1 for a server without replicas. Without sizes, the default campaign uses exactly this number; default: no limit, and a run starts 5',
    ),
  sizes,
  ports: portNames
    .default([])
    .describe(
      'names of additional TCP ports between nodes: this node listens on {{ports.NAME}}, and the first node is reached at {{nodes[0].addresses.NAME}}',
    ),
  direct: z
    .boolean()
    .default(false)
    .describe(
      'nodes advertise their listen addresses to each other, so network faults need namespaces, the tracer or containers',
    ),
  readyWithin,
  npm: template
    .optional()
    .describe(
      'npm package with the program, such as name@1.2.3; fetched before the first run; {{package}} is its directory',
    ),
  memory: z
    .string()
    .regex(/^\d+[MG]$/, 'expected a size in megabytes or gigabytes, as in 2G')
    .optional()
    .describe('memory limit of a node in a container, such as 2G; default: 1G'),
  install,
  user: user.describe(`${user.description}; with an image, it replaces the image's USER`),
});

export const startSchema = startFields.superRefine((given, context) => {
  const reject = (path: string[], message: string): void => context.addIssue({ code: 'custom', path, message });
  const among = (...names: (keyof typeof given)[]) => names.filter((name) => given[name] !== undefined);
  const [source] = among('image', 'build');
  if (source === undefined) {
    for (const name of among('entrypoint', 'directory')) reject([name], "this field needs 'image' or 'build'");
    if (given.command === undefined) reject(['command'], "expected one of 'command', 'image' and 'build'");
  } else
    for (const name of among('image', 'build', 'npm', 'install').slice(1))
      reject([name], `this field cannot be combined with '${source}'; remove one of the two`);
  for (const name of Object.keys(given.files ?? {}))
    if (!fileName.test(name) && !(source !== undefined && containerPath.test(name)))
      reject(['files', name], expectedFileName);
});

export type ValidStart = z.output<typeof startSchema>;

export const tlsSchema = fields({
  generate: z
    .literal([true, 'peers'], 'expected true, or peers if clients do not use TLS')
    .optional()
    .describe(
      'creates an authority and certificates for each run, at {{tls.ca}}, {{tls.certificate}} and {{tls.key}}; with peers, clients do not use TLS',
    ),
  names: z
    .array(z.string().regex(/^(\*\.)?[\w.-]+$/, 'expected a host name, as in server.global.example'))
    .optional()
    .describe("with generate: more host names for the nodes' certificates"),
  ca: z.string().optional().describe('instead of generate: certificate authority that clients trust'),
  certificate: z.string().optional().describe('instead of generate: client certificate'),
  key: z.string().optional().describe('private key of the client certificate'),
})
  .superRefine(({ generate, names, ...paths }, context) => {
    const reject = (field: string, message: string): void =>
      context.addIssue({ code: 'custom', path: [field], message });
    const [path] = Object.keys(paths);
    if (generate !== undefined && path !== undefined)
      reject(path, "this field cannot be combined with 'generate'; remove one of the two");
    if (generate === undefined && names !== undefined) reject('names', "this field needs 'generate'");
  })
  .optional()
  .describe('for HTTPS: generated certificates, or the paths of PEM files, relative to this file');

export type ValidTls = z.output<typeof tlsSchema>;

/** The names under which templates find the paths of certificates. */
export const tlsNames = ['tls.ca', 'tls.certificate', 'tls.key'];
