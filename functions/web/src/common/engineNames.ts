import type { InstanceKey } from '../api/types';

/** How the engines call themselves. */
export const engineNames: Record<InstanceKey['engine'], string> = { mysql: 'MySQL/MariaDB', opengauss: 'openGauss', postgresql: 'PostgreSQL' };

/** The product names of the API's flavors. */
export const productNames: Record<string, string> = { mySql: 'MySQL', mariaDb: 'MariaDB', percona: 'Percona', maxScale: 'MaxScale', postgreSql: 'PostgreSQL', openGauss: 'openGauss' };
