import { DBOS } from '@dbos-inc/dbos-sdk';

await DBOS.migrate(process.env.DATABASE_URL);
