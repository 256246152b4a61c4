/**
 * Services are the databases that faultline starts for a system. This directory finds their servers, starts them, and
 * logs in to them. `provide.ts` adds that to the system of a run.
 */
import type { ServiceKind } from '../../../system-under-test/contract/service.ts';
import type { DatabaseDescriptor } from './descriptor.ts';
import { mysql } from './mysql/descriptor.ts';
import { postgres } from './postgres/descriptor.ts';
import { redis, valkey } from './redis/descriptor.ts';

/** The shared code reaches the directory of a database only through this table. */
export const servers: Readonly<Record<ServiceKind, DatabaseDescriptor>> = { postgres, mysql, redis, valkey };
