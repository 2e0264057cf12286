/** The API of joined hosts, join tokens and setups. */

export interface HostView {
  name: string;
  kind: 'database' | 'manager' | 'router';
  /** Empty unless it is a database host. */
  engine: string;
  port: number;
  /** Empty if it is free. */
  cluster: string;
  joinedAt: string;
  certificateExpiresAt: string | null;
  isRemoved: boolean;
}

export interface HostsView {
  /** False until `ham4db init` has run on the manager. */
  isEnabled: boolean;
  hosts: HostView[];
}

export interface JoinTokenView {
  token: string;
  manager: string;
  expiresAt: string;
}

export type SetupAction = 'create' | 'protect' | 'add' | 'remove' | 'rotate';

export type WhenTooFew = 'block' | 'degrade';

export interface SetupBody {
  action: SetupAction;
  hosts?: string[];
  whenTooFew?: WhenTooFew;
  /** The data of the hosts that are added may be replaced. */
  confirm?: boolean;
  fromBackup?: boolean;
}

export interface SetupView {
  name: string;
  action: SetupAction;
  state: 'planned' | 'running' | 'succeeded' | 'failed';
  steps: string[];
  /** The number of steps that are done. */
  completed: number;
  /** What it waits for, or why it failed. */
  message: string;
  notes: string[];
  /** Only in a dry run. */
  refusals: string[];
}
