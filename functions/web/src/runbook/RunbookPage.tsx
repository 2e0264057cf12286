import './runbook.css';
import { useEffect } from 'react';
import html from '../../../../docs/runbook.md';

/** The manual's runbook. It is made HTML when the page is built: nothing in it comes from a server or a user. */
export function RunbookPage() {
  useEffect(() => {
    const heading = document.getElementById(location.hash.slice(1));
    heading?.scrollIntoView();
    heading?.focus();
  }, []);
  return <article className="runbook" lang="en" dangerouslySetInnerHTML={{ __html: html }} />;
}
