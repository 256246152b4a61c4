import { basename, dirname, relative, resolve } from 'node:path';
import type { Argv } from 'yargs';
import type { OperationName } from '../../../system-under-test/define/operation-forms.ts';
import { startingFile } from '../../../system-under-test/define/yaml/starting-file.ts';
import { proposeCompose } from '../../config/compose-project.ts';
import { defaultSystemFile, isConfigName } from '../../config/find.ts';
import { startingConfig } from '../../config/starting-config.ts';
import { UsageError } from '../../support/errors.ts';
import { exitCodes } from '../../support/exit-codes.ts';
import { shellCommand } from '../../support/format.ts';
import { isModulePath } from '../../support/module-file.ts';
import { printable } from '../../support/terminal.ts';
import { operationNames, workloadNamed } from '../../workloads/catalogue.ts';
import { type Args, text } from '../command.ts';
import { naming, writeDraft } from './draft.ts';
import { draftImage } from './image.ts';

const defaultCommand = './server --port {{clientPort}} --data {{directory}}';

export const clusterOptions = (argv: Argv): Argv =>
  argv
    .option('command', {
      type: 'string',
      defaultDescription: JSON.stringify(defaultCommand),
      describe: 'draft a cluster whose nodes start with this command',
    })
    .option('image', { type: 'string', describe: 'draft a cluster whose nodes are containers of this image' })
    .option('compose', { type: 'string', describe: 'draft a cluster with the roles and ports of this Compose file' })
    .option('workload', { type: 'string', describe: 'draft the operations of this workload; default: register' });

type Proposal = ReturnType<typeof proposeCompose>;

/** Writes a starter file for a cluster, unless the path exists. */
export async function initCluster(args: Args, path: string): Promise<number> {
  const workload = text(args, 'workload') ?? 'register';
  const command = text(args, 'command');
  const composeFile = text(args, 'compose');
  if (composeFile === '') throw new UsageError('--compose: expected the path of a Compose file, such as compose.yaml');
  if (composeFile !== undefined && command !== undefined)
    throw new UsageError('--command does not apply with --compose: the Compose file starts the nodes');
  const imageName = text(args, 'image');
  if (composeFile !== undefined && imageName !== undefined)
    throw new UsageError('--image does not apply with --compose: the Compose file names the images');
  const operations = operationsOf(workload);
  const proposal = composeFile === undefined ? undefined : proposeCompose(composeFile);
  if (proposal?.roles.length === 0)
    throw new UsageError(`expected a service that keeps running in ${composeFile}, found none`);
  const isConfig = isModulePath(path);
  const compose = proposal && composeFields(proposal, relative(dirname(path), composeFile!), isConfig);
  const isNamed = args.path !== undefined && basename(path) !== defaultSystemFile;
  const stem = basename(isNamed ? path : dirname(resolve(composeFile ?? path)));
  const words = (command ?? defaultCommand).split(/\s+(?![^{]*\}\})/);
  const image =
    imageName === undefined
      ? undefined
      : await draftImage(imageName, command === undefined ? undefined : words, isConfig);
  const start = (compose && { compose }) ?? (image && { image }) ?? { command: words };
  const content = isConfig
    ? withCompose(withField(startingConfig(operations, workload), 'start', image), compose)
    : startingFile({ name: nameOf(stem), operations, ...start });
  writeDraft(path, content);
  const check = isConfig ? ['my-store', ...(isConfigName(path) ? [] : ['--config', path])] : naming(path);
  const lines = [
    ...(proposal?.roles.map(describeRole) ?? []),
    ...(proposal ? [describeClients(proposal)] : []),
    `wrote ${path}: edit it to describe ${proposal ? '' : 'how your system starts and '}what its requests look like, then run`,
    shellCommand(['npx', 'faultline', 'system', 'check', ...check, ...(proposal ? ['--environment', 'compose'] : [])]),
  ];
  process.stdout.write(printable(`${lines.join('\n')}\n`));
  return exitCodes.pass;
}

/** The operations to draft. @throws UsageError if there is no such workload */
export function operationsOf(workload: string): readonly OperationName[] {
  const chosen = workloadNamed(workload);
  const used = [...chosen.operations, ...(chosen.occasional ?? [])];
  return operationNames({ ...chosen, operations: used }) as readonly OperationName[];
}

const nameOf = (stem: string): string =>
  stem
    .replace(/\.\w+$/, '')
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '-')
    .replace(/^-/, '') || 'my-system';

const describeRole = ({ name, nodes, ports, image }: Proposal['roles'][number]): string =>
  `role ${name}: nodes ${nodes.join(', ')}; ports ${ports.join(', ') || 'none'}${image ? `; image ${image}` : ''}`;

function describeClients({ clientsUse, port }: Proposal): string {
  if (clientsUse === undefined)
    return 'cannot determine the role that clients use: set compose.clientsUse and compose.port';
  if (port === undefined) return `clients use ${clientsUse}, but its port cannot be determined: set compose.port`;
  return `clients use ${clientsUse}, port ${port}`;
}

/** The lines inside the field `compose`. A value that cannot be proposed is commented out. */
function composeFields({ roles, clientsUse, port }: Proposal, file: string, isConfig: boolean): string[] {
  const [comment, end] = isConfig ? ['//', ','] : ['#', ''];
  const field = (name: string, value: unknown, placeholder: string, meaning: string): string[] =>
    value === undefined
      ? [`${comment} Fill in: ${meaning}`, `${comment} ${name}: ${placeholder}${end}`]
      : [`${comment} Check: ${meaning}`, `${name}: ${JSON.stringify(value)}${end}`];
  const services = roles.flatMap((role) => role.services);
  return [
    `file: ${JSON.stringify(file)}${end}`,
    ...roles.map((role) => `${comment} ${describeRole(role)}`),
    ...field(
      'services',
      services,
      '',
      'the services that become nodes, up to nine containers. Others are never harmed.',
    ),
    ...field('clientsUse', clientsUse, "'ROLE'", 'the role that clients connect to.'),
    ...field('port', port, '8080', 'the port inside its containers.'),
  ];
}

/** Replaces the field `start` of a starter config, and the comments before it. */
const withField = (config: string, name: string, lines: readonly string[] | undefined): string =>
  lines === undefined
    ? config
    : config.replace(/^( {2}\/\/.*\n)* {2}start: .*\n/m, () => `  ${name}: {\n    ${lines.join('\n    ')}\n  },\n`);

const withCompose = (config: string, compose: readonly string[] | undefined): string =>
  compose === undefined
    ? config
    : withField(config, 'compose', compose).replace('campaign: { ', "campaign: { environment: 'compose', ");
