import { Title } from '@mantine/core';
import type { ComponentProps } from 'react';

/** A titled card on a cluster's page. */
export function Section({ title, className = '', children, ...rest }: { title: string } & ComponentProps<'section'>) {
  return (
    <section className={`cluster-section ${className}`} aria-label={title} {...rest}>
      <Title order={2} size="h6" mb={6}>{title}</Title>
      {children}
    </section>
  );
}
