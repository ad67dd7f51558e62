//! Importing a real cluster from the output of Kafka's tools.
use super::{Case, Page};
use anyhow::Result;
use serde_json::json;

pub(super) const CASES: &[Case] = &[
    Case { name: "typed tool output becomes a cluster with restart advice", run: brings },
    Case { name: "pasted text becomes a cluster without exposing its secrets", run: pastes },
    Case { name: "a pasted full-width row shows the outage that the cluster already has", run: warns },
    Case { name: "no restart is called safe because of an assumed placement", run: doubts },
    Case { name: "Kafka's own tools follow the run, and time out if no broker can respond", run: describes },
    Case { name: "actions are listed as commands with the tools' output", run: commands },
];

const DOWN: &str = "Topic: carts\tTopicId: a\tPartitionCount: 1\tReplicationFactor: 3\tConfigs: min.insync.replicas=2\n\
    \tTopic: carts\tPartition: 0\tLeader: 2\tReplicas: 1,2,3\tIsr: 2,3\n";

/// Whether the page shows that cluster.
const STANDS: &str = "kraftscope.view().partitions[0].topic === 'carts' \
    && kraftscope.view().brokers.map((broker) => broker.fenced).join() === 'true,false,false'";

fn brings(page: &mut Page) -> Result<()> {
    page.press(&["/", "d", "e", "s", "c", "r", "i", "b", "e", "Enter"])?;
    page.wait_until("document.querySelector('[data-testid=own-paste]')")?;
    page.click("own-show")?;
    page.wait_long_until(
        "document.querySelector('[data-testid=own-wrong]').innerText.includes('kafka-topics')",
    )?;
    page.fill("own-paste", DOWN)?;
    page.click("own-show")?;
    page.wait_long_until(STANDS)?;
    // Two replicas are in sync, which is exactly the minimum.
    page.wait_long_until(
        "document.querySelector('[data-testid=own-safe]')?.innerText.includes('unavailable: broker-1')",
    )?;
    page.wait_until("document.querySelectorAll('[data-testid=own-broker][data-safe=false]').length === 2")?;
    page.click("own-look")?;
    page.wait_until("!document.querySelector('[data-testid=own]')")
}

const PASTE: &str = "const clipboardData = new DataTransfer(); clipboardData.setData('text/plain', arguments[0]); \
    document.body.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true }))";

fn warns(page: &mut Page) -> Result<()> {
    page.run(PASTE, &[json!("$ kafka-topics --describe\nTopic：carts Partition：0 Leader：1 Replicas：1，2，3 Isr：1，2 Elr：3")])?;
    page.wait_long_until(
        "document.querySelector('[data-testid=own-outage]')?.innerText.includes('acks=all fails: carts-0')",
    )?;
    page.wait_until(
        "document.querySelector('[data-testid=own-safe]').innerText.includes('may cause an outage: 1, 2')",
    )
}

fn doubts(page: &mut Page) -> Result<()> {
    let values = "kraft: {enabled: true}\ncontroller:\n  replicaCount: 3\nprovisioning: {enabled: true, topics: [{name: alerts}]}\n";
    page.run(PASTE, &[json!(values)])?;
    page.wait_long_until(
        "document.querySelector('[data-testid=own-next-step]')?.innerText.includes('kafka-topics --describe')",
    )?;
    page.wait_until("document.querySelectorAll('[data-testid=own-broker][data-safe=false]').length === 3")?;
    let output = "MaxFollowerLagTimeMs: 60000\nCurrentVoters: [7,8,9]\n\
        Topic: carts Partition: 0 Leader: none Replicas: 1,2 Isr: Elr: 2\n\
        Topic: mails Partition: 0 Leader: 3 Replicas: 3,4 Isr: 3,4\n";
    page.run(PASTE, &[json!(output)])?;
    page.wait_long_until(
        "document.querySelector('[data-testid=own-remedy]')?.innerText.includes('Start broker 2')",
    )?;
    page.wait_until(
        "document.querySelector('[data-testid=own-broker]').innerText.includes('a reported fault')",
    )
}

fn pastes(page: &mut Page) -> Result<()> {
    let settings =
        "node.id=4\nprocess.roles=broker\nssl.key.password=hunter2\ncontroller.quorum.voters=1@a:9093\n";
    page.run(PASTE, &[json!(settings)])?;
    page.wait_long_until(
        "document.querySelector('[data-testid=own-left]')?.textContent.includes('ssl.key.password')",
    )?;
    page.wait_until("!(kraftscope.text() + location.href + document.body.textContent).includes('hunter2')")
}

const PRINTED: &str = "document.querySelector('[data-testid=tools-text]')?.textContent";

fn describes(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause()", &[])?;
    page.click("tab-tools")?;
    let partition = |leader: u32, isr: &str| {
        format!(
            "{PRINTED}?.includes('Topic: orders\\tPartition: 0\\tLeader: {leader}\\tReplicas: 1,2,3\\tIsr: {isr}')"
        )
    };
    page.wait_long_until(&partition(1, "1,2,3"))?;
    let before = page.run("return kraftscope.at().event", &[])?;
    page.run("kraftscope.act('crash broker-1'); kraftscope.until('isr orders-0 lacks broker-1')", &[])?;
    page.wait_long_until(&partition(2, "2,3"))?;
    page.run("kraftscope.seek(arguments[0])", &[before])?;
    page.wait_long_until(&partition(1, "1,2,3"))?;
    page.select("tools-tool", "status")?;
    page.wait_long_until(&format!("/^ClusterId: +\\S+\\nLeaderId:/.test({PRINTED})"))?;
    page.select("tools-tool", "unavailable")?;
    page.wait_long_until(&format!("{PRINTED} === 'Nothing to list.'"))?;
    page.run("['1', '2', '3'].forEach((id) => kraftscope.act(`crash controller-${id}`))", &[])?;
    page.wait_long_until(&format!(
        "{PRINTED}?.includes('Call(callName=listPartitionReassignments, deadlineMs=')"
    ))?;
    page.wait_until("document.querySelector('[data-testid=tools-trouble]').textContent.includes('60 s')")
}

fn commands(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause(); kraftscope.act('elect orders-0')", &[])?;
    page.click("tab-tools")?;
    page.wait_until("document.querySelector('[data-testid=tools-tool]')")?;
    page.select("tools-tool", "done")?;
    let deed = "document.querySelector('[data-testid=tools-deed]')?.textContent";
    page.wait_long_until(&format!(
        "{deed}?.includes('--election-type preferred --topic orders --partition 0')"
    ))?;
    page.wait_until(&format!("{deed}.includes('Valid replica already elected for partitions orders-0')"))?;
    let copied = "Object.defineProperty(navigator, 'clipboard', { value: { writeText: async (text) => { window.copied = text; } } })";
    page.run(copied, &[])?;
    page.click("tools-deed-copy")?;
    page.wait_until("window.copied?.startsWith('kafka-leader-election.sh')")?;
    page.run("kraftscope.act('config orders retention.bytes 10'); kraftscope.act('crash broker-3')", &[])?;
    page.wait_long_until(
        "document.querySelector('[data-testid=tools-caveat]')?.textContent.includes('no real size') \
        && document.querySelectorAll('[data-testid=tools-deed]').length === 3 \
        && document.querySelectorAll('[data-testid=tools-deed-copy]').length === 1",
    )?;
    page.click("tools-copy")?;
    page.wait_until(
        "window.copied.endsWith('# crash broker-3\\n') \
        && window.copied.startsWith('#!/bin/sh') && window.copied.includes('\\nmanual_step ')",
    )?;
    page.wait_until("document.querySelector('[data-testid=tools-cannot]').textContent.includes('disks')")
}
