//! Describes labs and judges rules.

use kraftscope_labs as labs;
use kraftscope_messages::lab::{Brief, Call, Counterexample, Input, Problem, Rule, Verdict};
use kraftscope_words::Lang;

pub(crate) fn brief(name: &str, lang: Lang) -> Result<Brief, String> {
    let brief = labs::brief(name, lang.tag()).ok_or_else(|| format!("there is no lab '{name}'"))?;
    let input = |labs::Input { name, about, example, fields }| Input {
        name: name.into(),
        about: about.into(),
        example,
        fields: fields.into_iter().map(|(name, meaning)| (name.into(), meaning.into())).collect(),
    };
    Ok(Brief {
        title: brief.title.into(),
        task_html: brief.html,
        inputs: brief.inputs.into_iter().map(input).collect(),
        start: brief.start.into(),
        hints_html: brief.hints,
        solution: brief.solution.into(),
        explanation_html: brief.explanation,
        syntax_html: brief.language,
        run: brief.run,
        scene: brief.scene.into(),
    })
}

pub(crate) fn preview(rule: &Rule) -> Result<String, Problem> {
    labs::preview(&rule.lab, &rule.text, rule.lang.tag()).map_err(problem)
}

pub(crate) fn judge(rule: &Rule) -> Result<Verdict, Problem> {
    let verdict = labs::judge(&rule.lab, &rule.text, rule.lang.tag()).map_err(problem)?;
    let call = |labs::Call { event, heading, inputs, answer }| {
        let inputs = inputs.into_iter().map(|(name, value)| (name.into(), value)).collect();
        Call { event, heading, inputs, answer }
    };
    let counterexample = verdict.counterexample.map(|found| Counterexample {
        run: found.run,
        scene: found.scene.into(),
        end_event: found.end_event,
        call: found.call.map(call),
        mistake: found.mistake.map(|(title, html)| (title.into(), html)),
    });
    Ok(Verdict { passed: verdict.passed, summary: verdict.summary, counterexample })
}

fn problem(labs::Problem { from, to, message }: labs::Problem) -> Problem {
    Problem { from, to, message }
}
