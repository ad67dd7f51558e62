/** Grading: drop or paste answers to see who solved the task. The answers never leave this machine. */
import { Grades } from './grades.mjs';
import { draft } from './save.mjs';
import { outlineOf } from './student.mjs';
import { ask, button, make, open, prepare, tasks } from './window.mjs';

/** @typedef {import('./window.mjs').Say} Say */

/** The maximum size of the inputs that survive a reload, in characters. The tab's storage also has to hold the run. */
const MAX_KEPT_CHARS = 1_000_000;

/**
 * The inputs so far: the files as names and contents with one character per byte, the task that was open when grading
 * was first opened, and the gradebook. Its `isChosen` is false if it was recognised among the files.
 * @type {{ pieces: [string, string][], opened: string, gradebook: import('./grades.mjs').Gradebook | null, isChosen: boolean }}
 */
const inputs = { pieces: [], opened: '', gradebook: null, isChosen: false, ...JSON.parse(draft('grading').read() ?? '{}') };
/** The grading result. @type {import('./grades.mjs').Graded | null} */
let graded = null;

/** Stores the inputs for a reload of this tab, if they fit. */
function keepInputs() {
  const text = JSON.stringify(inputs);
  draft('grading').drop();
  if (text.length <= MAX_KEPT_CHARS) draft('grading').keep(text);
}

/**
 * The part of an input that defines a task: its link without the trailing answers, or the whole task file.
 * @param {[string, string]} piece @returns {[string, string][]}
 */
function taskIn([name, content]) {
  if (/^\W*task \d+\s/.test(content)) return [[name, content]];
  const [link] = content.match(/(#|%23)task(=|%3D)[^]*?(?=answer(=|%3D)|$)/i) ?? [];
  return link ? [[name, link]] : [];
}

/** A file's contents, with one character per byte. @param {Blob} file */
async function letters(file) {
  const bytes = new Uint8Array(await file.arrayBuffer());
  let read = '';
  // Larger chunks would overflow the stack.
  for (let at = 0; at < bytes.length; at += 8192) read += String.fromCharCode(...bytes.subarray(at, at + 8192));
  return read;
}

/** Files larger than this many bytes cannot be answers or gradebooks. */
const MAX_FILE_BYTES = 20_000_000;

/** Of a larger table, enough is read for the worker to report its size. @param {string} name @param {File} file @returns {Promise<[string, string]>} */
async function piece(name, file) {
  const isRead = file.size <= MAX_FILE_BYTES || /\.(csv|tsv|xls|txt)$/i.test(name);
  return [name, isRead ? await letters(file.slice(0, MAX_FILE_BYTES + 1)) : ''];
}

/** Reads a file, or all files in a dropped folder, recursively. @param {any} entry @returns {Promise<[string, string][]>} */
export async function within(entry) {
  if (entry instanceof File) return [await piece(entry.webkitRelativePath || entry.name, entry)];
  if (entry.isFile) {
    /** @type {File} */
    const file = await new Promise((done, fail) => { entry.file(done, fail); });
    return [await piece(entry.fullPath.slice(1), file)];
  }
  const reader = entry.createReader();
  const found = [];
  for (;;) {
    /** @type {any[]} */
    const some = await new Promise((done, fail) => { reader.readEntries(done, fail); });
    if (some.length === 0) return found;
    for (const inner of some) found.push(...await within(inner));
  }
}

/** The grading dialog. */
class Desk {
  pasted = make('textarea', { className: 'field', rows: 3, id: 'answers-paste' });
  news = make('p', { className: 'note', id: 'answers-news', role: 'status' });
  result = make('div', { className: 'results stack' });
  /** The number of times that the inputs have changed. A result for earlier inputs is dropped. */
  version = 0;

  /** @param {Say} say */
  constructor(say) {
    const { box, body } = open('answers', say('answers'), say);
    this.say = say;
    this.box = box;
    this.what = make('p', { className: 'note', textContent: say('answers.what') });
    Object.assign(this.pasted, { placeholder: say('answers.paste'), ariaLabel: say('answers.paste') });
    box.classList.add('wide');
    for (const moment of ['dragover', 'dragleave', 'drop']) {
      box.addEventListener(moment, (event) => {
        event.preventDefault();
        body.classList.toggle('drop', moment === 'dragover');
      });
    }
    box.addEventListener('drop', async ({ dataTransfer }) => {
      const dropped = [...(dataTransfer?.items ?? [])].filter(({ kind }) => kind === 'file').map((item) => item.webkitGetAsEntry() ?? item.getAsFile());
      const plain = dataTransfer?.getData('text/plain') ?? '';
      if (dropped.length > 0) await this.add((await Promise.all(dropped.map(within))).flat());
      else this.pasted.value += plain;
    });
    body.append(this.what, this.pasted, this.buttons(), this.news, this.result);
  }

  buttons() {
    const { say } = this;
    /** A button and its hidden file input. @param {string} name @param {object} options @param {(files: [string, string][]) => void} use */
    const chooser = (name, options, use) => {
      const input = make('input', { type: 'file', hidden: true, id: `answers-${name}`, ...options });
      input.addEventListener('change', async () => {
        const chosen = [...(input.files ?? [])].map(within);
        input.value = '';
        if (chosen.length > 0) use((await Promise.all(chosen)).flat());
      });
      return [button(`answers-choose-${name}`, say(`answers.${name}`), () => input.click()), input];
    };
    return make(
      'div',
      { className: 'row' },
      button('answers-check', say('answers.check'), () => this.addText(this.pasted.value.trim()), 'primary'),
      ...chooser('files', { multiple: true }, (files) => this.add(files)),
      ...chooser('folder', { multiple: true, webkitdirectory: true }, (files) => this.add(files)),
      ...chooser('gradebook', {}, ([file]) => this.useGradebook(file)),
      button('answers-clear', say('answers.clear'), () => this.clear(), 'quiet'),
    );
  }

  /** @param {string} text */
  async addText(text) {
    this.pasted.value = '';
    // Pasted text has no file name, so give it one.
    if (text) await this.add([[this.say('answers.pasted'), await letters(new Blob([text]))]]);
  }

  /** @param {[string, string][]} more */
  add(more) {
    // Ignore duplicate files.
    const known = new Set(inputs.pieces.map((each) => each.join('\0')));
    inputs.pieces = inputs.pieces.concat(more.filter((each) => !known.has(each.join('\0'))));
    keepInputs();
    return this.grade();
  }

  /** @param {[string, string]} file */
  useGradebook(file) {
    Object.assign(inputs, { gradebook: { file, target: null, outOf: null }, isChosen: true });
    keepInputs();
    // Moodle's worksheet may also contain the answers.
    if (/answer(=|%3D)/i.test(file[1].replaceAll('\0', ''))) this.add([file]);
    else if (graded) this.draw();
    else this.news.textContent = this.say('gradebook.loaded');
  }

  clear() {
    Object.assign(inputs, { pieces: inputs.pieces.flatMap(taskIn), gradebook: null, isChosen: false });
    [graded, this.version] = [null, this.version + 1];
    keepInputs();
    this.news.textContent = inputs.pieces.length > 0 ? this.say('answers.known') : '';
    this.draw();
  }

  /** @param {unknown} error */
  fail(error) {
    this.news.textContent = error instanceof Error ? error.message : String(error);
  }

  async grade() {
    const [{ say, news }, { pieces, opened }, version] = [this, inputs, ++this.version];
    if (pieces.length === 0) return;
    news.textContent = say('answers.reading');
    try {
      const said = await ask({ Grade: { tasks: [opened, ...tasks()].filter(Boolean), pieces } }, (n, of) => {
        if (version === this.version) news.textContent = say('answers.played', { n, of });
      });
      const outline = typeof said === 'string' ? null : await outlineOf(said.Graded.task);
      if (version !== this.version) return;
      if (typeof said === 'string') {
        const none = pieces.some((piece) => taskIn(piece).length > 0) ? 'answers.known' : 'answers.none';
        news.textContent = say(said === 'Empty' ? none : 'answers.unknown');
        return;
      }
      const file = pieces[said.Graded.sheet ?? -1];
      if (file && !inputs.isChosen && file[1] !== inputs.gradebook?.file[1]) inputs.gradebook = { file, target: null, outOf: null };
      graded = { ...said.Graded, outline };
      this.draw();
    } catch (error) {
      this.fail(error);
    }
  }

  draw() {
    // Make space for the results.
    this.what.hidden = Boolean(graded);
    this.pasted.rows = graded ? 1 : 3;
    if (!graded) return this.result.replaceChildren();
    const { marks, outline: { title } } = graded;
    const solved = this.say('answers.solved', { n: marks.filter(({ verdict }) => verdict === 'Solved').length, of: marks.length });
    this.news.textContent = title ? `${title}: ${solved}` : solved;
    const page = { look: (/** @type {string} */ run) => look(run, this.say, this.box), fail: this.fail.bind(this), changed: keepInputs };
    this.result.replaceChildren(...new Grades(graded, inputs.gradebook, page, this.say).elements);
  }
}

/**
 * Opens the grading dialog, either with an answer from a link and the open task, or with dropped files.
 * @param {{ given: string[] }} page @param {[string, string][]} [dropped]
 */
export async function check({ given: [answer, task] }, dropped = []) {
  inputs.opened = task || inputs.opened;
  document.querySelector('.back-apart')?.remove();
  const say = await prepare('homework.css');
  const desk = new Desk(say);
  desk.draw();
  if (answer) await desk.addText(answer);
  else if (dropped.length > 0 || !graded) await desk.add(dropped);
}

/** Shows a student's run, with a way back to the table. @param {string} run @param {Say} say @param {HTMLDialogElement} box */
function look(run, say, box) {
  /** @type {any} */ (globalThis).kraftscope.load(run);
  box.close();
  const back = make('button', { type: 'button', className: 'button primary back-apart', id: 'answers-back', textContent: say('answers.back') });
  back.addEventListener('click', () => check({ given: [] }));
  document.body.append(back);
}
