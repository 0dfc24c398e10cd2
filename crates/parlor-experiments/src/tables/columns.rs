//! The columns of each table.

use super::{ColumnType, Table};

/// The names of a table's leading columns, as in the first line of its CSV.
pub(super) fn leading(table: Table) -> &'static str {
    match table {
        Table::Runs => "run,repeat,seed,accounts,follows,posts,reads,seen,liked,replied,reposted",
        Table::Posts => {
            "run,post,corrects,author,hours,topic,reached,corrected,likes,replies,scale,depth,breadth,virality"
        }
        Table::Spread => {
            "run,post,hours,reached,corrected,likes,replies,scale,depth,breadth,virality"
        }
        Table::Levels => "run,post,hours,depth,accounts",
        Table::Accounts => {
            "run,account,group,follows,followers,follows_end,followers_end,posted,reposted,seen,by,opinion,opinion_end"
        }
        Table::Events => "run,seconds,event,account,other,about",
        Table::Diet => "run,group,topic,seen,own_group,liked,replied,reposted",
        Table::Opinions => "run,hours,group,accounts,mean,sd,against,in_favour",
        Table::Decisions => "run,decision,seconds,account,by,action,author,about,topic,text",
        Table::Answers => "run,survey,hours,account,group,question,by,status,answer,value",
        Table::Summary => "condition,about,measure,n,mean,sd,low,high",
        Table::Differences => "condition,against,about,measure,n,mean,sd,low,high,p",
    }
}

/// The columns that follow the swept settings; `None` for a table without settings.
pub(super) fn after_settings(table: Table) -> Option<&'static [&'static str]> {
    match table {
        Table::Runs => Some(&["condition", "ended_hours"]),
        Table::Summary | Table::Differences => Some(&[]),
        _ => None,
    }
}

/// A column has the same type in every table. Those not listed here hold whole numbers.
pub(super) fn type_of_column(name: &str) -> ColumnType {
    match name {
        "about" | "account" | "action" | "answer" | "author" | "by" | "corrects" | "event"
        | "group" | "measure" | "other" | "post" | "question" | "seed" | "status" | "survey"
        | "text" | "topic" => ColumnType::Text,
        "ended_hours" | "high" | "hours" | "low" | "mean" | "opinion" | "opinion_end" | "p"
        | "sd" | "seconds" | "value" | "virality" => ColumnType::Real,
        _ => ColumnType::Whole,
    }
}
