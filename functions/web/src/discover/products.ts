export interface Product {
  label: string;
  engine: 'mysql' | 'postgresql' | 'opengauss';
  /** Statements that make the account; a test compares the grants with the manual's. */
  account: string[];
}

const user = "CREATE USER 'ham4db'@'%' IDENTIFIED BY 'CHANGE_ME';";

export const products: Product[] = [
  {
    label: 'MySQL, Percona 8.0+',
    engine: 'mysql',
    account: [
      user,
      "GRANT REPLICATION CLIENT, REPLICATION SLAVE, PROCESS ON *.* TO 'ham4db'@'%';",
      "GRANT REPLICATION_SLAVE_ADMIN, RELOAD, SYSTEM_VARIABLES_ADMIN, CONNECTION_ADMIN ON *.* TO 'ham4db'@'%';",
      "GRANT BINLOG_ADMIN, BACKUP_ADMIN, CLONE_ADMIN ON *.* TO 'ham4db'@'%';",
      "GRANT DROP ON `\\_pseudo\\_gtid\\_`.* TO 'ham4db'@'%';",
      "GRANT SELECT ON mysql.slave_master_info TO 'ham4db'@'%';",
      "GRANT SELECT ON mysql.slave_relay_log_info TO 'ham4db'@'%';",
      "GRANT SELECT ON performance_schema.replication_group_members TO 'ham4db'@'%';",
      "GRANT SELECT ON performance_schema.replication_connection_status TO 'ham4db'@'%';",
      "GRANT SELECT ON performance_schema.replication_applier_status_by_worker TO 'ham4db'@'%';",
    ],
  },
  {
    label: 'MySQL, Percona 5.6, 5.7',
    engine: 'mysql',
    account: [
      user,
      "GRANT REPLICATION CLIENT, REPLICATION SLAVE, PROCESS, RELOAD, SUPER ON *.* TO 'ham4db'@'%';",
      "GRANT DROP ON `\\_pseudo\\_gtid\\_`.* TO 'ham4db'@'%';",
      "GRANT SELECT ON mysql.slave_master_info TO 'ham4db'@'%';",
    ],
  },
  {
    label: 'MariaDB 10.5+',
    engine: 'mysql',
    account: [
      user,
      "GRANT BINLOG MONITOR, REPLICA MONITOR, PROCESS ON *.* TO 'ham4db'@'%';",
      "GRANT REPLICATION MASTER ADMIN, REPLICATION SLAVE ADMIN, RELOAD, READ_ONLY ADMIN, CONNECTION ADMIN ON *.* TO 'ham4db'@'%';",
      "GRANT BINLOG ADMIN, BINLOG REPLAY ON *.* TO 'ham4db'@'%';",
      "GRANT DROP ON `\\_pseudo\\_gtid\\_`.* TO 'ham4db'@'%';",
    ],
  },
  {
    label: 'PostgreSQL 15+',
    engine: 'postgresql',
    account: [
      "CREATE ROLE ham4db LOGIN PASSWORD 'CHANGE_ME' REPLICATION;",
      "GRANT pg_monitor, pg_signal_backend TO ham4db;",
      "GRANT EXECUTE ON FUNCTION pg_promote(boolean, integer), pg_reload_conf(), pg_wal_replay_resume(), pg_read_file(text) TO ham4db;",
      "GRANT SET, ALTER SYSTEM ON PARAMETER primary_conninfo, default_transaction_read_only, synchronous_standby_names, recovery_min_apply_delay TO ham4db;",
    ],
  },
  { label: 'PostgreSQL 13, 14', engine: 'postgresql', account: ["CREATE ROLE ham4db LOGIN PASSWORD 'CHANGE_ME' SUPERUSER;"] },
  { label: 'openGauss', engine: 'opengauss', account: [] },
];

/** For each engine: its usual port, its settings, and the keys of which any one says that it is configured. */
export const engines = {
  mysql: {
    port: 3306,
    settings: { MySQLTopologyUser: 'ham4db', MySQLTopologyPassword: '${HAM4DB_TOPOLOGY_PASSWORD}', MySQLReplicationUser: 'replication', MySQLReplicationPassword: '${HAM4DB_REPLICATION_PASSWORD}' },
    anyOf: ['MySQLTopologyUser', 'MySQLTopologyCredentials', 'MySQLTopologyCredentialsConfigFile'],
  },
  postgresql: { port: 5432, settings: { PostgreSQLTopologyUser: 'ham4db', PostgreSQLTopologyPassword: '${PG_PASSWORD}' }, anyOf: ['PostgreSQLTopologyUser'] },
  opengauss: { port: 15400, settings: { AgentToken: '${AGENT_TOKEN}' }, anyOf: ['AgentToken', 'AgentCertFile'] },
};
