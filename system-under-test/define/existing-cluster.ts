/** The schemas of the fields `compose` and `ssh`, which YAML files and TypeScript definitions share. */

import { z } from 'zod';
import { containerDirectory } from './container-paths.ts';
import { fields } from './source.ts';

const port = z.int().min(1).max(65_535);
const readyWithinSeconds = z
  .int()
  .min(1)
  .optional()
  .describe('how long the nodes may take to become ready; default: 60');
/** These values become arguments of programs, and lines of a protocol. */
const word = z.string().regex(/^(?!-)\P{Cc}+$/u, 'expected text without control characters that does not start with -');
const argument = z.string().regex(/^\P{Cc}*$/u, 'expected text without control characters');

export const composeSchema = fields({
  file: z
    .union([word, z.array(word).min(1)])
    .optional()
    .describe('the Compose file, or several that override each other; relative to this file'),
  project: word.optional().describe('the name of the project; without file, it must be running'),
  join: z
    .boolean()
    .optional()
    .describe('test the containers of the project if it is running from these files, instead of a copy'),
  share: z
    .array(z.union([word, port], 'expected a path, a name or a port'))
    .optional()
    .describe(
      'the paths, volumes, networks, containers and host ports that a copy uses instead of getting its own; a path starts with . or /',
    ),
  profiles: z.array(word).optional().describe('the profiles to enable'),
  services: z.array(word).min(1).optional().describe('the services that become nodes; default: all that keep running'),
  clientsUse: word.optional().describe('the service or role that clients connect to'),
  port: z
    .union([port, z.record(word, port)], 'expected a port, or a mapping from services to ports')
    .optional()
    .describe('the port inside its containers, or one for each service; default: the only one that they publish'),
  directory: z
    .union(
      [containerDirectory, z.record(word, containerDirectory)],
      'expected an absolute path, or a mapping from services to paths',
    )
    .optional()
    .describe(
      "for disk faults: the data directory inside the containers, or one for each service; default: a container's only volume",
    ),
  prefixKeys: z
    .boolean()
    .optional()
    .describe('prefix the keys of each run even if faultline starts its own copy of the project, for data outside it'),
  readyWithinSeconds,
})
  .refine(({ file, project }) => (file ?? project) !== undefined, 'expected file, project or both')
  .refine(({ file, join }) => file !== undefined || join !== false, 'expected file, because a copy is started from it')
  .describe('for --environment compose: a Compose project, of which each run starts a copy');

const host = fields({
  ssh: word.describe('the destination for ssh'),
  address: word.optional().describe('where clients reach the node; default: the host that ssh connects to'),
});

export const sshSchema = fields({
  hosts: z
    .array(z.union([word, host]))
    .min(1)
    .max(9)
    .describe('the hosts of n1, n2, ..., as destinations for ssh'),
  port: port.describe('the port that clients connect to'),
  unit: word.optional().describe('the systemd unit of the node'),
  process: word.optional().describe('the exact name of its process, which must be unique on the host'),
  container: word.optional().describe('the name of its Docker container'),
  start: z
    .array(argument)
    .min(1)
    .optional()
    .describe('with process: the command that restarts it; default: its present one'),
  log: word.optional().describe("a log file on the host; default: the unit's journal or the container's output"),
  config: word.optional().describe('an SSH configuration file to use instead of your own; relative to this file'),
  allowClockChanges: z.boolean().optional().describe('allows clock faults, which set the clock of the whole host'),
  readyWithinSeconds,
})
  .refine(
    ({ unit, process, container }) => [unit, process, container].filter((given) => given !== undefined).length === 1,
    'expected exactly one of unit, process and container',
  )
  .refine(({ start, process }) => start === undefined || process !== undefined, 'start needs process')
  .describe('for --environment ssh: Linux hosts on which the nodes are running');
