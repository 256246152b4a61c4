import type { ServiceKind } from '../../../system-under-test/contract/service.ts';
import type { DatabaseDescriptor } from './descriptor.ts';
import { mysql } from './mysql/descriptor.ts';
import { postgres } from './postgres/descriptor.ts';
import { redis, valkey } from './redis/descriptor.ts';

/** The shared code reaches the directory of a database only through this table. */
export const servers: Readonly<Record<ServiceKind, DatabaseDescriptor>> = { postgres, mysql, redis, valkey };
