/**
 * The workloads that extensions add to the catalogue. They are not in `Extension`, because planning needs them at once,
 * and commands such as `--help` must not load them.
 */
export { maelstromWorkloads } from './maelstrom/workloads/catalogue.ts';
export { requestsWorkload } from './web-apps/load/requests-workload.ts';
