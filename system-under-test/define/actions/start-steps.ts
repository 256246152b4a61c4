/** Compiles `bootstrap`, `afterStart` and `repair`, each of which is a list of steps or a function. */

import type { Json } from '../../contract/json.ts';
import {
  type NodeSteps,
  type StartSteps,
  type StepContext,
  type StepFeature,
  StepMistake,
} from '../../contract/start-steps.ts';
import type { StartedNode } from '../../contract/topology.ts';
import { type Compiler, namesInTemplates, responseVariables } from '../compiler.ts';
import type { Bootstrap } from '../definition.ts';
import type { RunSecrets } from '../run-secrets.ts';
import type { Field } from '../source.ts';
import { userCall } from '../uncaught-errors.ts';
import type { Definition } from '../validate-definition.ts';
import { type ActionScope, type ActionSetting, compileAction } from './action.ts';
import type { BootstrapStep, ValidStartSteps } from './step-fields.ts';

export interface StepSetting extends ActionSetting {
  readonly secrets: RunSecrets;
}

type Owner = { readonly role: string | undefined; readonly given: ValidStartSteps };

/** In the order in which their steps run: a role comes after its dependencies. */
const ownersOf = (definition: Definition, roles: readonly string[]): Owner[] => [
  { role: undefined, given: definition },
  ...roles.map((role) => ({ role, given: definition.roles![role]! })),
];

const secretsOf = (steps: ValidStartSteps[keyof ValidStartSteps]): string[] =>
  Array.isArray(steps) ? steps.flatMap(({ secrets = {} }) => Object.keys(secrets)) : [];

/** The names of the secrets that steps save. */
export const savedSecretNames = (definition: Definition): string[] =>
  ownersOf(definition, Object.keys(definition.roles ?? {})).flatMap(({ given }) => [
    ...secretsOf(given.bootstrap),
    ...secretsOf(given.afterStart),
    ...secretsOf(given.repair),
  ]);

export const hasStartSteps = (definition: Definition): boolean =>
  ownersOf(definition, Object.keys(definition.roles ?? {})).some(
    ({ given }) => given.bootstrap ?? given.afterStart ?? given.repair,
  );

const defaultTimeoutMs = 15_000;

/**
 * Returns the steps by role; those of a system without roles are under `undefined`. `compiler` must not know the saved
 * secrets, because a step can use only those of earlier steps.
 * @throws the source's error
 */
export function compileStartSteps(
  definition: Definition,
  roles: readonly string[],
  compiler: Compiler,
): ReadonlyMap<string | undefined, (setting: StepSetting) => StartSteps> {
  const { headers = {}, directory, readyWithinMs = defaultTimeoutMs, clientsUse, tls } = definition;
  const notYetSaved = new Set(savedSecretNames(definition).map((name) => `secrets.${name}`));
  const saved: string[] = [];

  function scopeFor(role: string | undefined): ActionScope {
    const isUsable = (header: string): boolean => !namesInTemplates(header).some((name) => notYetSaved.has(name));
    // The top-level headers may hold credentials that are not meant for another role.
    const usable = role === clientsUse ? Object.entries(headers).filter(([, header]) => isUsable(header)) : [];
    const names = ['node', 'peer', 'nodes', ...saved];
    return {
      compiler,
      directory,
      names,
      timeoutMs: readyWithinMs,
      headers: Object.fromEntries(usable),
      tls,
      followsRedirects: true,
    };
  }

  function compileList(field: Field, steps: readonly BootstrapStep[], role: string | undefined): CompiledStep[] {
    return steps.map((step, at) => {
      // A step such as an unseal must not succeed on another node than the one that has started.
      const followsRedirects = field.at(-1) === 'bootstrap' || step.on !== undefined;
      const compiled = compileStep([...field, at], step, { ...scopeFor(role), followsRedirects });
      for (const name of Object.keys(step.secrets ?? {})) {
        saved.push(`secrets.${name}`);
        notYetSaved.delete(`secrets.${name}`);
      }
      return compiled;
    });
  }

  function bootstrapOf({ role, given: { bootstrap } }: Owner): (setting: StepSetting) => StartSteps {
    if (bootstrap === undefined) return () => ({});
    if (typeof bootstrap === 'function') return (setting) => ({ bootstrap: callOf(bootstrap, setting) });
    const steps = compileList(fieldOf(role, 'bootstrap'), bootstrap, role);
    return (setting) => ({
      async bootstrap(nodes, context) {
        for (const step of steps)
          for (const { name } of selected[step.for](nodes)) await step.run(name, nodes, context, setting);
      },
    });
  }

  function nodeStepsOf({ role, given }: Owner, name: 'afterStart' | 'repair'): (setting: StepSetting) => StartSteps {
    const declared = given[name];
    if (declared === undefined) return () => ({});
    const field = fieldOf(role, name);
    const named = (steps: NodeSteps): StartSteps => ({ [name]: steps });
    if (typeof declared === 'function') {
      const perform = compileAction(field, declared, scopeFor(role));
      return (setting) => named(async (node, nodes, { on }) => void (await perform(on(node), { nodes }, setting)));
    }
    const steps = compileList(field, declared, role);
    const needs = declared.flatMap((step, at) =>
      featuresOf(step).map((feature) => ({ feature, place: compiler.placeOf([...field, at]) })),
    );
    return (setting) => {
      const run: NodeSteps = async (node, nodes, context) => {
        for (const step of steps) await step.run(node, nodes, context, setting);
      };
      return named(Object.assign(run, { needs }));
    };
  }

  return new Map(
    ownersOf(definition, roles).map((owner) => {
      const bootstrap = bootstrapOf(owner);
      const afterStart = nodeStepsOf(owner, 'afterStart');
      const repair = nodeStepsOf(owner, 'repair');
      return [owner.role, (setting) => ({ ...bootstrap(setting), ...afterStart(setting), ...repair(setting) })];
    }),
  );
}

/** In a step, only an entry of `nodes` has a field of this name. */
const addressesInTemplate = /\{\{(?:(?!\}\}).)*\bnodes\b(?:(?!\}\}).)*\baddresses\b/;

const featuresOf = (step: BootstrapStep): StepFeature[] => [
  ...(step.inContainer ? (['inContainer'] as const) : []),
  ...(step.command ? (['command'] as const) : []),
  ...(addressesInTemplate.test(JSON.stringify(step)) ? (['addresses'] as const) : []),
];

const fieldOf = (role: string | undefined, name: string): Field =>
  role === undefined ? [name] : ['roles', role, name];

const selected = {
  first: (nodes: readonly StartedNode[]) => nodes.slice(0, 1),
  others: (nodes: readonly StartedNode[]) => nodes.slice(1),
  all: (nodes: readonly StartedNode[]) => nodes,
};

const callOf =
  (bootstrap: Bootstrap, { globals: { options }, secrets }: StepSetting): NonNullable<StartSteps['bootstrap']> =>
  async (nodes, { on }) => {
    const { tls } = on(nodes[0]!.name).operator?.addressOf(nodes[0]!.name) ?? {};
    const cluster = { nodes: nodes as [StartedNode], options, saveSecrets: secrets.save, ...(tls && { tls }) };
    await userCall(() => bootstrap(cluster));
  };

interface CompiledStep {
  readonly for: keyof typeof selected;
  run(node: string, nodes: readonly StartedNode[], context: StepContext, setting: StepSetting): Promise<void>;
}

function compileStep(field: Field, given: BootstrapStep, scope: ActionScope): CompiledStep {
  const { for: selection = 'first', on, secrets = {}, ...step } = given;
  const { compiler } = scope;
  const perform = compileAction(field, step, scope);
  const readers = Object.entries(secrets).map(([name, expression]) => ({
    name,
    read: compiler.onResponse([...field, 'secrets', name], expression),
  }));
  return {
    for: selection,
    async run(node, started, context, setting) {
      const id = `${field.join('.')} ${node}`;
      if (context.completed.has(id)) return;
      const nodes = started.map(({ address, ...others }) => ({ ...others, peer: address }));
      const subject = { node, nodes, peer: nodes.find(({ name }) => name === node)?.peer };
      const { response } = await perform(context.on(on === 'first' ? nodes[0]!.name : node), subject, setting);
      for (const { name, read } of readers) {
        const value = await read({ ...responseVariables(response), ...setting.globals });
        if (value === undefined || value === null || value === '')
          throw new StepMistake(
            `${compiler.placeOf([...field, 'secrets', name])}: '${secrets[name]}' has no value on ${node}; ${shapeOf(response.body)}`,
          );
        setting.secrets.save({ [name]: value as Json });
      }
      context.completed.add(id);
    },
  };
}

/** The response holds secrets that are not known as such, so its values cannot be quoted. */
const shapeOf = (body: Json | undefined): string =>
  typeof body === 'object' && body !== null
    ? `the body has the fields ${Object.keys(body).join(', ')}`
    : 'the body is not a JSON object';
