import { newKey } from './client';
import { setToken } from './token';

interface Provider {
  clientId: string;
  scope: string;
  authorizationEndpoint: string;
  tokenEndpoint: string;
}

interface Attempt {
  state: string;
  verifier: string;
  returnTo: string;
}

const attemptKey = 'ham4db-sign-in';

/** The provider that the service names in the document; null if the user must supply a token. */
export function findProvider(): Provider | null {
  const content = document.querySelector<HTMLMetaElement>('meta[name="oidc"]')?.content;
  return content ? (JSON.parse(content) as Provider) : null;
}

async function challengeOf(verifier: string): Promise<string> {
  const hash = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(verifier));
  return btoa(String.fromCharCode(...new Uint8Array(hash))).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
}

/** Leaves for the provider, to get an authorization code (RFC 6749) with PKCE (RFC 7636). */
export async function beginSignIn(provider: Provider): Promise<void> {
  const attempt: Attempt = { state: newKey(), verifier: newKey() + newKey(), returnTo: location.href };
  const parameters = {
    response_type: 'code',
    client_id: provider.clientId,
    scope: provider.scope,
    redirect_uri: document.baseURI,
    state: attempt.state,
    code_challenge: await challengeOf(attempt.verifier),
    code_challenge_method: 'S256',
  };
  const address = new URL(provider.authorizationEndpoint);
  for (const [name, value] of Object.entries(parameters)) address.searchParams.set(name, value);
  sessionStorage.setItem(attemptKey, JSON.stringify(attempt));
  location.assign(address);
}

async function redeem(provider: Provider, code: string, verifier: string): Promise<string> {
  const body = new URLSearchParams({
    grant_type: 'authorization_code',
    client_id: provider.clientId,
    redirect_uri: document.baseURI,
    code,
    code_verifier: verifier,
  });
  const response = await fetch(provider.tokenEndpoint, { method: 'POST', body, credentials: 'omit', signal: AbortSignal.timeout(20_000) });
  const answer = (await response.json()) as { access_token?: string; error?: string; error_description?: string };
  if (!response.ok || !answer.access_token) throw new Error(answer.error_description ?? answer.error ?? `HTTP ${response.status}`);
  return answer.access_token;
}

/** Completes the sign-in if the provider has sent the browser back. Returns why it failed, or an empty string. */
export async function finishSignIn(): Promise<string> {
  const provider = findProvider();
  const answer = new URLSearchParams(location.search);
  if (!provider || !answer.has('state') || !(answer.has('code') || answer.has('error'))) return '';

  const attempt = JSON.parse(sessionStorage.getItem(attemptKey) ?? 'null') as Attempt | null;
  sessionStorage.removeItem(attemptKey);
  history.replaceState(null, '', attempt?.returnTo ?? document.baseURI);

  // A code that this tab did not request could sign the user in as somebody else.
  if (attempt?.state !== answer.get('state')) return 'state_mismatch';
  const code = answer.get('code');
  if (!code) return answer.get('error_description') || answer.get('error') || 'invalid_response';
  try {
    setToken(await redeem(provider, code, attempt.verifier));
    return '';
  } catch (error) {
    return (error as Error).message;
  }
}
