/**
 * The slow tests that `.ci/run` skips, to stay within its time limit. Whatever is not listed runs. Each capability must
 * keep an end-to-end test. A key is the end of a file's path, without `.slow.test.ts`. A value has patterns of full test
 * names.
 */
const all = [/./];

export const leftOut: Readonly<Record<string, readonly RegExp[]>> = {
  // The manual keeps docs/commands, and the package keeps its commands on Node 20 and three examples.
  'docs/first-example': all,
  'docs/pictures': all,
  'docs/tutorial': all,
  'package/applications': [/exit as they promise > \w+ > npx (?!.*outbox.*no-idempotency-key)/],
  'package/package': [
    /under the current Node > (runs a cluster|simulates)/,
    /simulate spreads seeds/,
    /simulates a user's server in threads/,
    /its page > (redis|redlock|stock|settings|clients) /,
  ],

  // Each environment keeps a test that starts a cluster and injects faults.
  'compose/project': [/waits for retries/, /tests the named files/, /joins a project/, /during up/],
  'environments/compose-network': [/proxies the connections/, /heals after/, /missing NET_ADMIN/],
  'environments/docker': [
    /a port that is in use/,
    /data-loss/,
    /third-party nodes/,
    /as many threads/,
    /more memory/,
    /a power loss/,
    /a harness killed/,
    /syncs of any program/,
  ],
  'processes/npm-registries': all,
  'environments/roles': [/does not recover/, /does not start gets link faults/, /in containers/],
  'runtime/contract-versions': all,
  'ssh/restore': all,
  'ssh/ssh': [/falls back to iptables/, /could not be restarted/, /heals itself/, /a killed script/],
  'yaml/bound-roles': all,

  // Source lines keep sources/drivers and sources/hooks, which install nothing.
  'sources/libraries': all,

  // A team's own tests keep a transaction on PostgreSQL, both guards, and the hooks that install nothing.
  'tests/frameworks': [/with packages from npm/, /under unittest/],
  'tests/own-tests': [/own tests > (?!in a transaction on postgres|that mock a call|do not reach)/],

  // Of third-party systems, etcd and Redis remain.
  'plug-in/databases': all,
  'plug-in/etcd': [
    /is caught by/,
    /fencing/,
    /transactions while/,
    /before 3\.4\.25/,
    /passes the workload/,
    /in containers/,
  ],
  'plug-in/leases': all,
  'plug-in/ready-to-run': all,
  'plug-in/renames': all,
  'plug-in/upgrade': [/stops a node gracefully/, /does not start/],

  // Queues keep queue-executor, violations and package/peers; shrinking and replay keep simulate/own-systems.
  'ci/docs': all,
  'cli/control-characters': all,
  'cli/exit-and-heal': [/^the exit code/, /^a client process/, /after process\.exit/, /hangup/, /cannot be healed/],
  'queue/commands': all,
  'queue/schedules': all,
  'schedule/command-line': all,
  'system-check/system-check': [/planted in copies of etcd\.yaml(?!.*unmodified)/],
  'work/other-code': all,

  // Each queue keeps a bug, and BullMQ also keeps a fix, late jobs, a webhook and a fault.
  'jobs/suite': [
    /, bullmq: > (?!(before-commit|after-commit|two-jobs|stale-write|overwrite|webhook|delayed-twice|always-fails)$)/,
    /, (pg-boss|graphile-worker|celery|rq|sidekiq|list): > (?!before-commit$)/,
    /, outbox: > (?!job-and-request$)/,
    /, lost replies: > (?!(idempotent|repeated-call)$)/,
    /, (embedded|.*one slot|no worker|table|declared|misspelt|turned off|kills.*|outbox with faults):/,
  ],

  // race/invariance judges the recorded outcomes of these cases.
  'race/suite': [
    /django > /,
    /evidence > (refused-with-404|newer-total|popped-twice|log-with-two-winners|encrypted-and-replaced)$/,
    /evidence > (counted-by-a-read|conflict|same-expiry|padded-number|key-of-a-new-edition|key-of-an-old-edition|log-that-is-read)$/,
  ],

  // Each environment keeps faults that hit and faults that miss.
  'hits/hits': [
    /under the tracer > partition (cuts the route second-port|misses the route udp-idle)/,
    /without the tracer > partition misses the route (client-port-short|fallback|unix-short)/,
    /misses the route udp(-connected)?$/,
    /link misses a system with route=second-port/,
    /disk faults hit a node that is traced for its clock/,
    /links get faults only by name/,
    /a one-way partition cuts UDP/,
    /partition misses a system with route=none/,
    /kill and pause miss a server that has left/,
    /containers > power,disk:full misses a system with storage=memory/,
  ],

  // Another seed, server, language or workload of a test that runs.
  'config/client-program': [/the example in Go/],
  'lockstep/contract': [/valkey behaves/],
  'plug-in/consul': all,
  'plug-in/members': [/a mistake in remove/],
  'race/reduction': [/random programs on mysql/],
  'run/final-reads': [/archive finds that old keys/],
  'safety/existing-server': [/MySQL keeps a run/],
  'tracking/sql': [/^mariadb > /],
  'workloads/workloads': [/single-copy object \(seed [23]\)/],

  // Variants and combinations of capabilities that keep their own tests.
  'actions/runs': [/keeps deleted keys deleted/],
  'campaign/commit': [/without git/],
  'cli/settings': [/the timeout of a campaign/],
  'config/own-workload': [/a campaign runs user-defined/],
  'compose/race': all,
  'crash/command': [/expose (unlink|early|rename|reject)/],
  'derive/command': [/a table that another recorded request reads/, /remember the recording/],
  'race/command': [/accepts a finding by its title/],
  'races/commands': [/two jobs divide a recording/, /a worker executes a campaign's races/],
  'run/applications': [/bug breaks/, /a wrong path is named$/],
  'simulate/own-systems': [/same digest on one thread and on two/, /gives an inline system/],
  'tracer/fallback': [/exits under it: docker/],
};
