/** The sign-in page: a field for the token, and instructions for getting one. */
import { html } from './lit.js';
import { role, tokenForm } from './access.js';
import { info } from './state.js';

/** Renders the page. Once the token is accepted, the console shows the page named in the URL. */
export const login = () => html`<section class="login" aria-label="Sign in">
  <h1>Sign in</h1>
  <p>${info?.access.role === 'client' ? role()[1] : 'You need a token to see locks.'}</p>
  ${tokenForm(html`<button class="primary">Sign in</button>`)}
  <h2>Where to get a token</h2>
  <p>Run this command on the server's host, and open the link that it prints:</p>
  <pre><code>flom --console</code></pre>
  <p>In a container or in Kubernetes:</p>
  <pre><code>docker exec flomd flom --console
kubectl exec sts/flomd -- flom --console</code></pre>
</section>`;
