use super::{Csv, rates_over_time};

fn sizes(text: &str) -> Result<Vec<Option<f64>>, String> {
    let read = || {
        let csv = Csv::parse(text)?;
        csv.numbers(csv.column("size")?)
    };
    read().map_err(|error| error.to_string())
}

#[test]
fn a_table_is_the_same_however_it_was_saved() {
    for text in [
        "kind,size\nrose,1234.5\nlily,\niris,-0.25\n",
        "kind;size\r\nrose;1.234,5\r\nlily;NA\r\niris;−0,25\r\n",
        "kind,size\nrose,1234.5\n#tulip,9\nlily,\niris,-0.25\n",
        "sep=;\nkind;size;\nrose;1 234,5;\nlily;;\n;;\niris;-2,5E-01;",
        "Flowers, measured in May\n\nkind\tSize \rrose\t1234.5\rlily\t?\riris\t-.25\r",
        "Flowers,,\nExported:,today,\n,kind,size\n0,rose,\"1,234.5\"\n1,lily,#N/A\n2,iris,-0.25\n",
        "# by \"hand, twice\nkind, size\n\"a \"\"red\"\",\nrose\", 1234.5\nkind, size\nlily,\n\niris, \"-0,25\"\n",
    ] {
        assert_eq!(sizes(text), Ok(vec![Some(1234.5), None, Some(-0.25)]), "{text}");
    }
}

#[test]
fn other_numbers_of_the_file_say_what_a_separator_means() {
    assert_eq!(sizes("weight;size\n0,5;1.234\n"), Ok(vec![Some(1234.0)]));
    assert_eq!(sizes("weight;size\n0.5;1.234\n"), Ok(vec![Some(1.234)]));
    assert_eq!(sizes("weight,size\n5,1.234\n"), Ok(vec![Some(1.234)]));
}

#[test]
fn what_cannot_be_read_has_a_line_and_a_cause() {
    for (text, error) in [
        ("", "line 1: the file has no table"),
        ("kind,size\n", "line 1: no row follows"),
        ("5.1,3.5,rose\n4.9,3.0,lily\n", "line 1: the table begins with numbers"),
        ("Title\nkind,height\nrose,1\n", "line 2: there is no column `size`; choose one of `kind`, `height`"),
        ("size,Size\n1,2\n", "line 1: several columns"),
        ("kind,size\nrose,1\n\"lily,2\niris,3\n", "line 3: a quote is not closed"),
        ("kind,size\n\"a\nrose\",1\nlily,2,5\n", "line 4: the header in line 1 has 2 cells, and this row has 3"),
        ("kind,size\nrose,1\r\n\r\nlily\r\n", "line 4: the header in line 1 has 2 cells, and this row has 1"),
        ("kind,size\nrose,12 cm\n", "line 2: `12 cm` in the column `size` is not a number"),
        ("kind,size\nrose,1e999\n", "line 2: `1e999` in the column `size` is not a number"),
        ("answers;size\n1,2;713\n3;1,405\n", "line 3: `1,405` in the column `size` can mean 1405 or 1.405"),
        ("kind;size\na;250\nb;251,125\n", "line 3: `251,125` in the column `size` can mean 251125 or 251.125"),
        ("kind;size\nrose;1,234\n", "line 2: `1,234` in the column `size` can mean 1234 or 1.234"),
    ] {
        let said = sizes(text).unwrap_err();
        assert!(said.starts_with(error), "{text}: {said}");
    }
}

#[test]
fn rates_over_time_are_the_same_however_they_were_saved() {
    for text in [
        "0,250\n60,\"1,200.0\"",
        "Load, May\nZeit;Last/s\n0;250,0\n30;\n60;1.200",
        ",rps,host,time\n0,2.5e+02,web,0\n1,NaN,web,30\n2,1.2e+03,web,60",
        ",rps\n0 days 00:00:00,250\n0 days 00:01:00,1200",
        "minute,Orders per minute\n0,15000\n1,72000",
        "sep=,\n\"Time\",\"200\"\n2026-03-01 12:00:00,250 req/s\n2026-03-01 12:01:00,1.20K req/s",
        "rps,time\n250,1772366400000000000\n1200,1772366460000000000",
        "time,rps\n2026-03-29T01:59:00+01:00,250\n2026-03-29T03:00:00+02:00,1200",
        "time,rps\nSun Mar  8 01:59:00 EST 2026,250\n20260308T070000Z,1200",
        "Date,Time,Rate\n2/29/24,11:59 PM,250\n3/1/24,12:00 AM,1200",
        "time,rps\n03/04/2025 10:00,250\n03/04/2025 10:01,1200",
        "0,250,\n60,1200\t",
        "minute,GET /hours rps\n1774951200,250\n1774951260,1200",
        "time,tpm-api /stats/day rps\n0,250\n60,1200",
        "0,250000 mreq/s\n60,1.2 kops/s",
        "minute (UTC),rps\n0,250\n1,1200",
        "@timestamp per 2 seconds,Count\n10:00:00,500\n10:01:00,2400",
        "time,rps\n23:59,250\n00:00,1200",
        ",load\n,rps\nminute,\n0,250\n1,1200",
        "minute,load\n,rps\n0,250\n1,1200",
        "time,rate\n(min),\n0,250\n1,1200",
        "| rps | minute |\n|---|--:|\n| 250 | 0 |\n| 1200 | 1 |",
        "time (msec)|rps\n0|250\n60000|1200\n(2 rows)",
        "time,rps\n09:00-09:01,250\n09:01-09:02,1200",
        "time,rate(rpm_downloads_total[5m])\n0,250\n60,1200",
        "Anfragen/s;Zeit\n250;0\n1200;60",
        "time,rps\n656 days 03:00:00,250\n656 days 03:01:00,1200",
        "time,rps\n09:00-09:01,250\n09:01-09:30,1200",
        "time,rps\n09:00-11:00,250\n09:01-18:00,1200",
        "time,rps\n2026-03-08T01:59-05:00,250\n2026-03-08T03:00-04:00,1200",
        "time,rps\n2026-03-08T10:00-05:00,250\n2026-03-08T07:01-08:00,1200",
        "# minute,rpm\n0,15000\n1,72000",
        "time,rps\n202603312359.0,250\n202604010000.0,1200",
        "minute,rps\nUInt32,Float64\n0,250\n1,1200",
        "Zeit,Anfragen je Minute\n0,15000\n60,72000",
    ] {
        let points = rates_over_time(text).unwrap_or_else(|error| panic!("{text}: {error}")).points;
        let points: Vec<_> = points.iter().map(|(time, rate)| format!("{time} {rate}")).collect();
        assert_eq!(points, ["0s 250/s", "60s 1200/s"], "{text}");
    }
}

#[test]
fn rates_over_time_are_not_guessed() {
    for (text, line, cause) in [
        ("0,\"1,200\"\n9,\"2,500\"", 1, "can mean 1200 or 1.2"),
        ("0,250\n9,1.200", 2, "can mean 1.2 or 1200"),
        ("03/04/2025,1\n04/04/2025,2", 2, "day/month/year or month/day/year"),
        ("time,web,api\n0,1,2", 1, "in the column `web` or in the column `api`"),
        ("21:00,1\n22:00,2\n03:00,3", 3, "or beyond midnight"),
        ("0:00,1\n12:00,2\n21:00,3\n6:00,4", 4, "or beyond midnight"),
        ("0,1\n30,1\n100,1\n130,1\n200,1\n230,1\n300,1", 3, "or a time of day"),
        ("93000,1\n94500,1\n100000,1\n101500,1", 3, "or a time of day"),
        (",time,rps\n0,Mon 06:00,5\n1,Mon 07:00,6", 2, "is not a time"),
        ("26/03/30 23:00,1\n26/03/31 00:00,2", 2, "can begin or end with its year"),
        ("@timestamp per 30 minutes,Hits\n10:00:00,1\n10:30:00,2", 2, "over a longer time"),
        ("0,900 mreq/s\n9,556 µreq/s", 2, "single requests or multiples"),
        ("46082.5,1\n46082.75,2", 1, "seconds or a spreadsheet's date"),
        ("10:00 CST,1\n11:00 UTC,2", 1, "no known time zone"),
        ("2025-02-29,1\n2025-03-01,2", 1, "is not a time"),
        ("0,250\n9,1.234", 2, "can mean 1.234 or 1234"),
        ("Kuorma,Aika\n9,0\n5,1\n7,2", 1, "the time can be in"),
        ("Kuorma,Aika\n5,0\n7,1\n9,2", 1, "the time can be in"),
        ("time,load,pods\n0,~500,1", 1, "the rate can be in"),
        ("time,host,rps\n0,a,100\n7,b,300", 3, "begins a second series"),
        ("time (min:sec),rps\n0:00,1\n0:30,2", 3, "or minutes and seconds"),
        ("half hour,rps\n0,1\n1,2", 1, "or another unit"),
        ("30,1\n10:00,2", 1, "other rows have dates or times of day"),
        ("time,value,unit\n0,5,req/min", 2, "belongs to another column"),
        ("time,sum(increase(x[1m]))\n0,5", 2, "over a longer time"),
        ("11:00,1\n12:00,2\n1:00,3", 3, "a clock has begun anew"),
        ("hour,rps\n22,1\n23,2\n0,3", 4, "a clock has begun anew"),
        ("0900,1\n0930,2", 1, "or a time of day"),
        ("2603010900,1\n2603010930,2", 1, "or a time of day"),
        ("month,rps\n1,1\n2,2", 2, "or of the year"),
        ("time,requests per month\n0,5", 2, "over a longer time"),
        ("time,件/分\n0,5", 2, "over a longer time"),
        ("time,rps (x1000)\n0,5", 1, "or multiples"),
        ("3/31/69,1\n3/31/68,2", 2, "in the 21st century"),
        ("0,\"14,231\"\n1,12\n2,\"13,455\"", 1, "can mean 14231 or 14.231"),
        ("11:00-11:30 AM,1\n11:30-12:00 PM,2", 1, "is not a time"),
        ("time,reqpermin\n0,5", 2, "over a longer time"),
        ("time (ticks),rps\n0,5", 1, "or another unit"),
        ("Requests per minute\ntime,rate\n0,5", 3, "over a longer time"),
        ("0:00,1\n45:00,2\n1:00:00,3", 2, "or minutes and seconds"),
        ("time,rate(x[1m]) * 60\n0,5", 1, "or multiples"),
        ("0,5\n1, -  ", 2, "can mean zero or a gap"),
        ("stage,duration,rps\nwarm,20s,5\npeak,60s,50", 2, "the length of a stage"),
        ("Time in minutes\n0,5\n1,6", 1, "can be seconds, or have the unit"),
        ("638765432100000000,5\n638765432700000000,6", 1, "is not a time"),
        ("time (s),job,rps\n0,a,1\n1,b,9\n2,a,1\n3,b,9\n4,a,1\n5,b,9", 3, "begins a second series"),
        ("minutes,rps\n0:00,1\n0:30,2", 3, "or minutes and seconds"),
        ("time,node,rps\n0,a,1\n8,a,1\n1,b,9\n9,b,9", 4, "begins a second series"),
        ("Load (in thousands)\ntime,req/s\n0,7", 1, "or have the unit of this line"),
        ("Hour,Requests\n(UTC),(per second)\n8,100", 1, "can be seconds, or have the unit"),
        ("0,800 x/s\n1,1.2 kx/s", 2, "or multiples"),
        ("0;1,2 mil req/s", 1, "or multiples"),
        ("0;85\n1;45.678\n2;120.345\n3;70.125", 2, "can mean 45.678 or 45678"),
        ("time,M requests/hour\n0,5", 1, "or multiples"),
        ("time,calls per 1/2 hour\n0,5", 2, "over a longer time"),
        ("time,calls per 1m30s\n0,5", 2, "over a longer time"),
        ("time,calls/0.5h\n0,5", 2, "over a longer time"),
        (",time,rps\n0,10:00:00,\n1,10:00:01,", 1, "lacks a column"),
        ("9.15;1\n9.30;1\n9.45;1\n10.00;1", 4, "or a time of day"),
        ("900,1\n930,1\n1000,1\n1030,1", 3, "or a time of day"),
        ("time,Requests (M/h)\n0,5", 1, "or multiples"),
        ("Time;Anfragen/0,5 h\n0;5\n1;6", 2, "over a longer time"),
        ("0,5 b/s", 1, "is not a rate"),
        ("time,orders_total\n12:00,500\n12:01,620", 2, "such as a running total"),
        ("time,hits\n0,500\n300,420", 2, "over a longer time"),
        ("12:00,500\n12:05,420", 1, "over a longer time"),
        ("1772366400,500\n1772366700,420", 1, "over a longer time"),
        ("time,rate(x[1m]) / 1000\n0,5", 2, "over a longer time"),
        ("0,600/min\n9,900", 2, "over a longer time"),
        ("0,950\n1,12.345", 2, "can mean 12.345 or 12345"),
        ("0;950\n1;1.200", 2, "can mean 1.2 or 1200"),
        ("time,rps\n0,1\n4,1\n8,1\n12,1\n16,1\n20,1", 1, "or hours or days"),
        ("Tunti,rps\n0,1\n4,1", 1, "or another unit"),
        ("0,1\n3600,500", 1, "the names that pandas gives"),
        ("0,2 kvisits/s\n9,3 kvisits/s", 1, "or multiples"),
        ("time,rps,note\n0s,10,\"\nnoon,900,\"\n120s,20,calm", 2, "between stray quotes"),
        ("0,5\n1,-5", 2, "is not a rate"),
    ] {
        let error = rates_over_time(text).unwrap_err();
        assert!(error.line == line && error.cause.contains(cause), "{text}: {error}");
    }
}

#[test]
fn days_are_lengths_of_time_with_any_number_of_digits() {
    let hours = |text| -> Vec<u64> {
        let points = rates_over_time(text).unwrap().points;
        points.iter().map(|(time, _)| time.as_nanos() / 3_600_000_000_000).collect()
    };
    assert_eq!(hours("time,rps\n99 days,1\n100 days,1\n1000 days,1"), [0, 24, 901 * 24]);
    assert_eq!(hours("time,rps\n12h,1\n1 day,1\n\"2 days, 1:00:00\",1"), [12, 24, 49]);
}

#[test]
fn rows_that_are_skipped_or_moved_are_counted() {
    let text = "# a title\nnote,time,rps\na,9,5\n#123,60,60\n,70,\n,0,5";
    let repairs = "; rows without a rate: 1; rows earlier than the one above: 1; rows skipped as comments: 1; \
                   ignored: the line `# a title`, the column `note`";
    assert_eq!(rates_over_time(text).unwrap().repairs, repairs);
}

#[test]
fn a_prefix_of_a_unit_is_a_factor() {
    for (cell, rate) in
        [("1.2 kp/s", "1200/s"), ("1.2 kHz", "1200/s"), ("900 mp/s", "0.9/s"), ("0.5 Mmsg/s", "500000/s")]
    {
        assert_eq!(rates_over_time(&format!("0,{cell}")).unwrap().points[0].1, rate.parse().unwrap(), "{cell}");
    }
}

#[test]
fn stages_from_zero_are_no_times_of_day() {
    assert_eq!(rates_over_time("0,2\n30,5\n100,5\n130,1").unwrap().points[3].0, "130s".parse().unwrap());
}

#[test]
fn one_longer_step_makes_no_clock() {
    let series = rates_over_time("0,2\n10,1\n20,1\n30,1\n40,1\n50,1\n100,1").unwrap();
    assert_eq!(series.points[6].0.to_string(), "100s");
}
