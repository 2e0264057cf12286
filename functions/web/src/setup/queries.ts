import { useQuery } from '@tanstack/react-query';
import { dryRun, get } from '../api/client';
import { paths } from '../api/paths';
import type { HostsView, SetupBody, SetupView } from './types';

// The event stream reports neither hosts nor setups, so both are polled.
const whileChanging = 1000;
const whileIdle = 15_000;

export const setupKey = (name: string) => ['setup', name];

export const useHosts = () =>
  useQuery({
    queryKey: ['hosts'],
    queryFn: ({ signal }) => get<HostsView>('/hosts', signal),
    refetchInterval: ({ state }) => (state.data?.isEnabled ? whileChanging : whileIdle),
  });

export const isActive = (setup: SetupView | undefined): boolean => setup?.state === 'planned' || setup?.state === 'running';

export const useSetup = (name: string) =>
  useQuery({
    queryKey: setupKey(name),
    queryFn: ({ signal }) => get<SetupView>(paths.setup(name), signal),
    enabled: name !== '',
    refetchInterval: ({ state }) => (isActive(state.data) ? whileChanging : whileIdle),
  });

/** A dry run contacts every host, and a plan must not change while it is being read, so it is repeated only on request. */
export const useSetupPlan = (name: string, body: SetupBody) =>
  useQuery({
    queryKey: ['setup-plan', name, body],
    queryFn: ({ signal }) => dryRun<SetupView>(paths.setup(name), body, signal),
    staleTime: 'static',
    refetchInterval: false,
    gcTime: 0,
    retry: false,
  });
