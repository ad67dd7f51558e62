//! Exports: each file is intercepted as it is saved, and then inspected.
use super::{Case, Page, View};
use anyhow::{Context, Result, ensure};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde_json::json;
use xtask::shell;

pub(super) const CASES: &[Case] = &[
    Case {
        name: "an exported SVG is self-contained, with its text and messages in flight",
        run: exports_pictures,
    },
    Case { name: "a picture shows the scene, with its caption or in black and white", run: exports_scenes },
    Case { name: "the sequence is exported and printed", run: exports_the_sequence },
    Case { name: "the single file can export pictures", run: exports_from_one_file },
    Case { name: "events are saved as tables, all or those that the list shows", run: exports_events },
    Case { name: "actions are saved as commands for Kafka's own tools", run: exports_commands },
    Case {
        name: "the questions of a lesson are saved for people and course systems",
        run: exports_questions,
    },
    Case {
        name: "a lesson is edited beside the stage, and errors are reported at their lines",
        run: edits_a_lesson,
    },
    Case { name: "the editor finds a half-renamed topic and renames it everywhere", run: renames_a_topic },
    Case { name: "closing a busy consumer says why nothing happens", run: closes_a_busy_consumer },
    Case { name: "a link opens a custom lesson and keeps the user's run", run: links_a_lesson },
    Case { name: "the printed page keeps its layout", run: prints },
    Case { name: "a video is recorded until it is stopped", run: records_a_video },
    Case { name: "a video has the scene and all of a card's text, also in Present", run: records_a_lesson },
];

/// Intercepts downloads instead of saving them; `window.caught` holds the name and blob of the last file.
const CATCH: &str = "const blobs = new Map();
    const make = URL.createObjectURL.bind(URL);
    URL.createObjectURL = (blob) => { const url = make(blob); blobs.set(url, blob); return url; };
    HTMLAnchorElement.prototype.click = function () { window.caught = [this.download, blobs.get(this.href)]; };
    window.print = () => { window.printed = true; };";

/// Intercepts the next download.
pub(super) fn catch(page: &Page) -> Result<()> {
    page.run(CATCH, &[]).map(drop)
}

/// The name and contents of the last download.
pub(super) fn caught(page: &Page) -> Result<(String, Vec<u8>)> {
    page.wait_long_until("window.caught")?;
    let read = "return (async () => {
        const [name, blob] = window.caught;
        window.caught = undefined;
        const address = await new Promise((done) => {
          const reader = new FileReader();
          reader.onload = () => done(reader.result);
          reader.readAsDataURL(blob);
        });
        return [name, address.slice(address.indexOf(',') + 1)];
      })()";
    let file = page.run(read, &[])?;
    let name = file[0].as_str();
    let bytes = file[1].as_str();
    let bytes = STANDARD.decode(bytes.context("a file without content")?)?;
    let name = name.context("a file without a name")?;
    shell::write(&shell::target_dir()?.join("browser").join("taken").join(name), &bytes)?;
    Ok((name.to_owned(), bytes))
}

/// Opens the share dialog. In the minimal UI, it is behind the last button.
fn open_share(page: &Page) -> Result<()> {
    if page.sees("share")? {
        return page.click("share");
    }
    page.click("more-open")?;
    page.click("more-share")
}

/// Opens the export list, applies the choices and exports a file.
pub(super) fn take(page: &Page, choices: &[(&str, &str)], form: &str) -> Result<(String, Vec<u8>)> {
    open_share(page)?;
    page.wait_until("document.querySelector('[data-testid=export-choices]')")?;
    for (name, value) in choices {
        page.select(&format!("export-{name}"), value)?;
    }
    page.click(form)?;
    caught(page)
}

/// Parses an SVG independently of the page and returns its text and number of shapes.
const READ: &str = "const svg = new DOMParser().parseFromString(arguments[0], 'image/svg+xml');
    const all = (css) => [...svg.querySelectorAll(css)];
    return [all('parsererror').length, all('text').map((text) => text.textContent).join(' '),
      all('path, rect, circle').length, /var\\(|class=|light-dark/.test(arguments[0])];";

fn exports_pictures(page: &mut Page) -> Result<()> {
    catch(page)?;
    page.run("kraftscope.pause(); kraftscope.act('crash broker-1'); kraftscope.until('leader orders-0 = broker-2'); \
              while (!kraftscope.view().flights.some((flight) => !flight.routine)) kraftscope.step()", &[])?;
    let (name, svg) = take(page, &[("theme", "dark"), ("size", "slide")], "picture.svg")?;
    let svg = String::from_utf8(svg)?;
    let read = page.run(READ, &[json!(svg)])?;
    ensure!(name == "kraftscope.svg" && read[0] == 0 && read[3] == false, "{name}: {read}");
    let weights: Vec<_> = svg.split("font-weight=\"").skip(1).map(|rest| &rest[..3]).collect();
    let is_portable = weights.contains(&"700") && weights.iter().all(|it| ["400", "700"].contains(it));
    ensure!(is_portable, "other programs do not know the font weights {weights:?}");
    let words = read[1].as_str().unwrap_or_default();
    ensure!(words.contains("Broker 2") && words.contains("orders-0"), "its words: {words}");
    let flights =
        page.js("kraftscope.view().flights.filter((flight) => !flight.routine).map((flight) => flight.api)")?;
    let flight = flights[0].as_str().context("nothing flies")?;
    ensure!(words.contains(flight), "no {flight} among {words}");
    ensure!(svg.contains("fill=\"#16181d\"") && svg.contains("width=\"1280\""), "{}", &svg[..300]);
    ensure!(page.js_text("document.documentElement.dataset.theme ?? ''")?.is_empty(), "the page stays dark");
    let (name, png) = take(page, &[("width", "3840")], "picture.png")?;
    ensure!(
        name == "kraftscope.png" && png.get(16..20) == Some(&3840_u32.to_be_bytes()),
        "{name}: {:?}",
        png.get(..24)
    );
    Ok(())
}

fn exports_scenes(page: &mut Page) -> Result<()> {
    catch(page)?;
    // The record that waits has beats of its own, whose number depends on the time of the crash.
    let until_fenced = "kraftscope.pause();
        kraftscope.act('crash broker-1');
        for (let presses = 0; presses < 10; presses++) {
          kraftscope.beat();
          if (/fence/.test(kraftscope.at().beat.text)) break;
        }";
    page.run(until_fenced, &[])?;
    let words = |choices: &[(&str, &str)]| -> Result<(String, String)> {
        let svg = String::from_utf8(take(page, choices, "picture.svg")?.1)?;
        let read = page.run(READ, &[json!(svg)])?;
        ensure!(read[0] == 0 && read[3] == false, "{read}");
        Ok((read[1].as_str().unwrap_or_default().to_owned(), svg))
    };
    let (cluster, _) = words(&[("caption", "without")])?;
    ensure!(cluster.contains("is fenced"), "the beat's label is not among {cluster}");
    page.run("kraftscope.scene('partition orders-0'); kraftscope.beat()", &[])?;
    let caption = page.js_text("kraftscope.at().beat.text")?;
    let (wrapped, _) = words(&[("size", "phone"), ("caption", "with")])?;
    ensure!(wrapped.contains(&caption) && wrapped.contains("ISR"), "no '{caption}' among {wrapped}");
    let (bare, svg) = words(&[("theme", "mono"), ("caption", "without")])?;
    ensure!(!bare.contains(&caption) && bare.contains("Broker 2"), "{bare}");
    let other = svg
        .split("=\"#")
        .skip(1)
        .map(|rest| &rest[..6])
        .find(|colour| !["000000", "ffffff", "bbbbbb"].contains(colour));
    ensure!(other.is_none(), "black and white has the colour {other:?}");
    Ok(())
}

fn exports_the_sequence(page: &mut Page) -> Result<()> {
    catch(page)?;
    page.run(
        "kraftscope.pause(); kraftscope.scene('partition orders-0'); kraftscope.act('crash broker-1')",
        &[],
    )?;
    let (_, svg) = take(page, &[("picture", "sequence")], "picture.svg")?;
    let read = page.run(READ, &[json!(String::from_utf8(svg)?)])?;
    let words = read[1].as_str().unwrap_or_default();
    ensure!(read[0] == 0 && read[3] == false && words.contains("elects broker 2"), "{read}");
    let (_, png) = take(page, &[("picture", "sequence"), ("size", "slide")], "picture.png")?;
    ensure!(png.get(20..24) == Some(&1080_u32.to_be_bytes()), "not 16:9: {:?}", png.get(16..24));
    let (name, text) = take(page, &[], "sequence.mermaid")?;
    ensure!(text.starts_with(b"sequenceDiagram"), "{name} is not Mermaid");
    open_share(page)?;
    ensure!(page.sees("duplex-sequence")?, "nothing warns that the key is printed on the back");
    page.click("print.worksheet")?;
    page.wait_long_until("window.printed")?;
    let sheets = (page.count("#paper .name")?, page.count("#paper figure img")?);
    ensure!(sheets == (1, 2), "worksheets and diagrams: {sheets:?}");
    Ok(())
}

fn exports_from_one_file(page: &mut Page) -> Result<()> {
    page.open_single_file()?;
    catch(page)?;
    let (_, svg) = take(page, &[], "picture.svg")?;
    ensure!(String::from_utf8(svg)?.contains("Broker 2"), "the picture has no words");
    let (_, csv) = take(page, &[], "events.csv")?;
    ensure!(csv.len() > 1000, "the table is empty");
    Ok(())
}

fn exports_events(page: &mut Page) -> Result<()> {
    catch(page)?;
    page.run("kraftscope.pause()", &[])?;
    let (name, csv) = take(page, &[], "events.csv")?;
    let all = String::from_utf8(csv)?;
    let last = page.js_number("kraftscope.view().event")?;
    ensure!(
        name == "kraftscope-events.csv" && all.contains(&format!("\n{last},")),
        "{name}: {}",
        &all[..300]
    );
    page.click("tab-events")?;
    page.type_into("events-search", "becomes the leader")?;
    page.wait_until("!document.querySelector('[data-testid=events-count]').textContent.includes('…')")?;
    let (_, json) = take(page, &[("events", "shown")], "events.json")?;
    let rows: Vec<serde_json::Value> = serde_json::from_slice(&json)?;
    let fits = |row: &serde_json::Value| {
        row["text"].as_str().is_some_and(|text| text.contains("becomes the leader"))
    };
    ensure!(!rows.is_empty() && rows.iter().all(fits), "{rows:?}");
    Ok(())
}

fn exports_commands(page: &mut Page) -> Result<()> {
    catch(page)?;
    page.run("kraftscope.pause(); kraftscope.act('min-isr orders 1')", &[])?;
    let (name, script) = take(page, &[], "commands.sh")?;
    let script = String::from_utf8(script)?;
    let wanted = "--entity-name orders --add-config min.insync.replicas=1";
    ensure!(name == "kraftscope-commands.sh" && script.contains(wanted), "{name}: {script}");
    Ok(())
}

fn exports_questions(page: &mut Page) -> Result<()> {
    catch(page)?;
    page.run("kraftscope.lesson('03-leader-dies')", &[])?;
    for (form, begins) in [
        ("questions.markdown", "# When the leader dies"),
        ("questions.gift", "$CATEGORY: kraftscope/When"),
        ("questions.qti", "PK"),
    ] {
        let (name, file) = take(page, &[], form)?;
        ensure!(file.starts_with(begins.as_bytes()), "{name}: {}", String::from_utf8_lossy(&file[..60]));
    }
    Ok(())
}

const TEXT: &str = "document.querySelector('[data-testid=editor-text]')";

fn replace_in_editor(page: &Page, from: &str, to: &str) -> Result<()> {
    page.fill("editor-text", &page.js_text(&format!("{TEXT}.value"))?.replacen(from, to, 1))
}

fn edits_a_lesson(page: &mut Page) -> Result<()> {
    page.run("kraftscope.lesson('03-leader-dies')", &[])?;
    open_share(page)?;
    page.click("lesson.edit")?;
    page.wait_until(&format!("{TEXT}?.value.startsWith('# When the leader dies')"))?;
    let change = |from, to| replace_in_editor(page, from, to);
    change("run 5s", "fly 5s")?;
    page.click("editor-play")?;
    let line = page.js_number(&format!("{TEXT}.value.split('\\n').indexOf('fly 5s') + 1"))?;
    let wrong = page.text_of("editor-wrong")?;
    page.wait_for_paint()?;
    ensure!(wrong.contains(&format!("line {line}:")), "told as: {wrong}");
    let chosen = page.js_text(&format!("{TEXT}.value.slice({TEXT}.selectionStart, {TEXT}.selectionEnd)"))?;
    ensure!(chosen == "fly 5s", "chosen is {chosen}");
    change("fly 5s", "run 5s")?;
    change("# When the leader dies", "# My own lesson")?;
    page.click("editor-play")?;
    page.wait_until(&format!("{TITLE} === 'My own lesson'"))?;
    page.click("editor-close")
}

/// The title of the open lesson.
const TITLE: &str = "document.querySelector('[data-testid=lesson]')?.getAttribute('aria-label')";

fn renames_a_topic(page: &mut Page) -> Result<()> {
    page.run("kraftscope.lesson('03-leader-dies')", &[])?;
    open_share(page)?;
    page.click("lesson.edit")?;
    page.wait_until(&format!("{TEXT}?.value.startsWith('# When the leader dies')"))?;
    replace_in_editor(page, "topic orders", "topic grades")?;
    page.click("editor-play")?;
    page.wait_until(&format!("{TEXT}.selectionStart < {TEXT}.selectionEnd"))?;
    let chosen = page.js_text(&format!("{TEXT}.value.slice({TEXT}.selectionStart, {TEXT}.selectionEnd)"))?;
    ensure!(chosen.starts_with("producer topics orders"), "the error is at '{chosen}'");
    page.type_into("editor-name", "grades")?;
    page.click("editor-rename")?;
    page.wait_until("kraftscope.at().scene === 'partition grades-0'")?;
    let text = page.js_text(&format!("{TEXT}.value"))?;
    ensure!(!text.contains("orders-0") && text.contains("two orders"), "{text}");
    page.screenshot(&shell::target_dir()?.join("browser").join("taken").join("editor.png"))?;
    page.click("editor-close")
}

fn closes_a_busy_consumer(page: &mut Page) -> Result<()> {
    page.run("kraftscope.challenge('19-stuck-reader'); kraftscope.act('call consumer-1 shutdown')", &[])?;
    let notice = page.text_of("notice")?;
    ensure!(notice.contains("cannot close until it finishes"), "{notice}");
    page.run("kraftscope.seekTime(kraftscope.at().time + 60000)", &[])?;
    page.wait_until("document.querySelector('.moment')?.innerText.includes('still busy')")
}

fn links_a_lesson(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause()", &[])?;
    let own = page.js_text("kraftscope.digest()")?;
    open_share(page)?;
    page.click("lesson.edit")?;
    page.wait_until(&format!("{TEXT}?.value.startsWith('# ')"))?;
    replace_in_editor(page, "What a partition is made of", "<b>Mine</b>")?;
    page.click("editor-link")?;
    page.wait_until("document.querySelector('[data-testid=share-link]')?.value.includes('#run=')")?;
    let link = page.js_text("document.querySelector('[data-testid=share-link]').value")?;
    ensure!(page.sees("share-loopback")?, "no warning about {}", &link[..30]);
    page.open_url(&link)?;
    page.wait_until(&format!("{TITLE} === '<b>Mine</b>'"))?;
    page.reload()?;
    page.wait_until(&format!("{TITLE} === '<b>Mine</b>'"))?;
    page.run("kraftscope.lesson('')", &[])?;
    let back = page.js_text("kraftscope.digest()")?;
    ensure!(back == own, "the run came back as {back} instead of {own}");
    Ok(())
}

fn prints(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause()", &[])?;
    page.look(View { width: 718, height: 1000, ..View::default() })?;
    page.print_media(true)?;
    page.wait_for_paint()?;
    let width = page.js_number("document.querySelector('.stage .sc-svg').getBoundingClientRect().width")?;
    ensure!((600.0..=718.0).contains(&width), "the cluster is {width} pixels wide on paper");
    page.print_media(false)?;
    page.look(View::default())?;
    catch(page)?;
    page.run("kraftscope.lesson('03-leader-dies')", &[])?;
    page.wait_until("document.querySelector('.sc-svg[width]')")?;
    page.print_media(true)?;
    let gap = page.js_number(
        "document.querySelector('.narration').getBoundingClientRect().top - document.querySelector('.sc-svg').getBoundingClientRect().bottom",
    )?;
    ensure!((-1.0..40.0).contains(&gap) && !page.sees("play")?, "the text is {gap} pixels below the scene");
    page.print_media(false)?;
    open_share(page)?;
    page.click("print.lesson")?;
    page.wait_long_until("window.printed")?;
    let pictures = page.count("#paper figure img")?;
    ensure!(pictures > 6 && pictures == page.count("#paper figure")?, "{pictures} pictures");
    ensure!(page.count("#paper .captions li")? > 10, "the cards lack the beats' captions");
    ensure!(page.count("#paper .landscape")? == 2, "no worksheet with its key");
    ensure!(page.count("#paper section:has(.asked) + *")? == 0, "a question does not end its sheet");
    page.print_media(true)?;
    let breaks = page.js_text(
        "[...new Set([...document.querySelectorAll('#paper .leaf:has(.asked) + *')].map((it) => getComputedStyle(it).breakBefore))].join()",
    )?;
    ensure!(breaks == "page", "a later card can give away a question on the same page: {breaks}");
    page.print(&shell::target_dir()?.join("browser").join("taken").join("lesson.pdf"))
}

fn records_a_video(page: &mut Page) -> Result<()> {
    const RECORDER: &str = "[window.MediaRecorder, window.kept] = [window.kept, window.MediaRecorder]";
    page.run(RECORDER, &[])?;
    open_share(page)?;
    page.click("film.record")?;
    page.wait_until(
        "document.querySelector('[data-testid=notice][role=alert]')?.innerText.includes('cannot record')",
    )?;
    page.run(RECORDER, &[])?;
    catch(page)?;
    open_share(page)?;
    page.click("film.record")?;
    page.wait_until("parseInt(document.querySelector('[data-testid=film-stop]')?.parentElement.innerText.match(/\\d+/)) > 1")?;
    page.click("film-stop")?;
    let (name, video) = caught(page)?;
    ensure!(name.starts_with("kraftscope.") && video.len() > 10_000, "{name}: {} bytes", video.len());
    Ok(())
}

/// Captures one frame with the video camera. Returns the text drawn, whether it all fits in the frame, and the number
/// of colours in the scene.
const SHOOT: &str = "return (async () => {
    const camera = await kraftscopeLater('camera.create', { width: 600, height: 300, scale: 1 });
    const [pen, lines] = [camera.canvas.getContext('2d'), []];
    pen.fillText = (text, x, y) => lines.push([text, x + pen.measureText(text).width <= 600 && y < camera.canvas.height]);
    await camera.shoot();
    const colours = new Set(new Uint32Array(pen.getImageData(0, 0, 600, 300).data.buffer)).size;
    return [lines.map(([text]) => text).join(' '), lines.every(([, fits]) => fits), colours];
  })()";

fn records_a_lesson(page: &mut Page) -> Result<()> {
    page.open("#lesson=03-leader-dies&card=2")?;
    for (shell, css) in [("narration", ".narration .question"), ("strip", ".strip-words p")] {
        page.wait_until(&format!(
            "document.querySelector('.{shell}') && document.querySelector('.sc-svg[width]')"
        ))?;
        let shown = page.js_text(&format!("document.querySelector('{css}').innerText"))?;
        let frame = page.run(SHOOT, &[])?;
        let has_text = frame[0].as_str().is_some_and(|text| text.contains(&shown));
        ensure!(
            has_text && frame[1] == true && frame[2].as_u64() > Some(50),
            "{shell}: '{shown}' in {frame}"
        );
        page.press(&["f"])?;
    }
    Ok(())
}
