/** The dialog that asks the user to confirm an irreversible action and to give a reason for it. */
import { html, nothing } from './lit.js';
import { closeDialog, openDialog } from './dialog.js';
import { keepFresh } from './fresh.js';
import { environment } from './identity.js';
import { say } from './notice.js';
import { changed } from './state.js';

const REASON_LENGTH_MAX = 200;

/**
 * Opens the confirmation dialog. The object of the action is reloaded periodically until the user decides.
 *
 * @template T, A
 * @param {{
 *   title: string,
 *   load: () => Promise<T>,
 *   about: (subject: T) => unknown,
 *   act: (reason: string, form: FormData) => Promise<A>,
 *   done: (answer: A, subject: T | null) => string,
 *   why?: string,
 *   fields?: (subject: T) => unknown,
 * }} question `done` returns the success message, and `fields` renders additional form fields
 */
export function confirm({ title, load, about, act, done, why = 'Written to the log and shown to the client', fields = () => nothing }) {
  /** @type {T | null} */
  let subject = null;
  /** The reason why the action failed. */
  let refusal = '';
  /** The reason why the object of the action could not be loaded. */
  let unknown = '';
  let acting = false;

  /** @param {unknown} error */
  const text = (error) => (error instanceof Error ? error.message : String(error));
  const fresh = keepFresh(async () => {
    try {
      subject = await load();
      unknown = '';
    } catch (error) {
      unknown = text(error);
      // An outdated outcome must not be confirmed.
      if (!acting) subject = null;
    }
    changed();
  });
  /** @param {SubmitEvent} event */
  const submit = async (event) => {
    event.preventDefault();
    const form = new FormData(/** @type {HTMLFormElement} */ (event.target));
    acting = true;
    refusal = '';
    changed();
    try {
      const answer = await act(String(form.get('reason')).trim(), form);
      closeDialog();
      say(done(answer, subject));
    } catch (error) {
      acting = false;
      refusal = text(error);
      changed();
    }
  };
  openDialog(title, () => {
    const problem = refusal || (acting ? '' : unknown);
    return html`
    <h2>${title} ${environment()}</h2>
    ${subject !== null ? about(subject) : problem ? nothing : html`<p class="quiet">Loading …</p>`}
    <form @submit=${submit}>
      <label for="reason">Reason</label>
      <input id="reason" name="reason" required pattern=".*\\S.*" maxlength=${REASON_LENGTH_MAX} autocomplete="off" autofocus
        placeholder=${why}>
      ${subject === null ? nothing : fields(subject)}
      ${problem ? html`<p class="refusal" role="alert">${problem}</p>` : nothing}
      <div class="buttons">
        <button type="button" @click=${closeDialog}>Cancel</button>
        <button class="danger" ?disabled=${acting || subject === null}>${title}</button>
      </div>
    </form>`;
  }, fresh.stop);
}
