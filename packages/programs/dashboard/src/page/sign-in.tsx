import { useState } from 'preact/hooks';
import { Command } from './command.tsx';
import type { LiveCluster, LiveState } from './live-cluster.ts';

/** Shows the sign-in form, or instructions for getting a single-use URL. */
export function SignIn({ state, cluster }: { readonly state: LiveState; readonly cluster: LiveCluster }) {
  const [secret, setSecret] = useState('');
  const { entrance, refusal } = state;
  if (entrance === 'unknown') return null;
  return (
    <main class="sign-in">
      <h1>Holdfast</h1>
      {refusal !== undefined && (
        <p role="alert" class="refused">
          {refusal}
        </p>
      )}
      {entrance === 'open' ? (
        <>
          <p>Open the URL shown in your terminal. Each URL works only once. To get a new one, run:</p>
          <Command text="holdfast dashboard" />
        </>
      ) : (
        <form
          onSubmit={(event) => {
            event.preventDefault();
            void cluster.signIn(secret);
          }}
        >
          <label>
            Token
            <input
              type="password"
              name="token"
              autocomplete="current-password"
              required
              value={secret}
              onInput={({ currentTarget }) => setSecret(currentTarget.value)}
            />
          </label>
          <button type="submit" class="go">
            Sign in
          </button>
          <p class="quiet">An operator can create a token on any node:</p>
          <Command text="holdfast dashboard token create NAME --role viewer" />
        </form>
      )}
    </main>
  );
}
