import { spawnSync } from 'node:child_process';
import { servers } from '../../../../../../harness/environments/services/catalogue.ts';
import { findServer } from '../../../../../../harness/environments/services/server-command.ts';
import type { Group } from './suite.ts';

export function canRun({ service, program, cache }: Group): boolean {
  if (cache && !canRun({ service: 'redis', program } as Group)) return false;
  const needsDjango = program.endsWith('.py');
  const hasDriver = !needsDjango || spawnSync('/usr/bin/python3', ['-c', 'import django, MySQLdb']).status === 0;
  if (process.env.CI !== undefined || (hasDriver && findServer(servers[service]) !== undefined)) return true;
  console.warn(`skipped: needs ${servers[service].title}${needsDjango ? ', Django and mysqlclient' : ''}`);
  return false;
}
